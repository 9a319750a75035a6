package io.tidemark.quorum.ratis.guard;

import io.tidemark.quorum.files.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;

/** Keeps a number in the name of an empty file. That needs no space on a full disk, and a rename changes it atomically. */
record NumberNote(Path folder, String prefix) {
    /** Returns -1 if there is no note. */
    long read() throws IOException {
        List<Long> numbers = numbers();
        return numbers.isEmpty() ? -1 : numbers.get(0);
    }

    /** Returns when the number is durable. */
    void write(long number) throws IOException {
        long earlier = read();
        if (earlier < 0) {
            Files.createFile(file(number));
        } else if (earlier != number) {
            Files.move(file(earlier), file(number), StandardCopyOption.ATOMIC_MOVE);
        }
        Folders.sync(folder);
    }

    void delete() throws IOException {
        for (long number : numbers()) {
            Files.deleteIfExists(file(number));
            Folders.sync(folder);
        }
    }

    Path file(long number) {
        return folder.resolve(prefix + number);
    }

    /** Returns the numbers of all files with the prefix, the highest first. */
    List<Long> numbers() throws IOException {
        return Folders.list(folder).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches(prefix + "\\d{1,18}"))
                .map(name -> Long.valueOf(name.substring(prefix.length())))
                .sorted(Comparator.reverseOrder())
                .toList();
    }
}
