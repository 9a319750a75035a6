package io.tidemark.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.io.Resources;
import com.google.common.reflect.ClassPath;
import io.tidemark.console.Console;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Request;
import io.tidemark.console.http.Response;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts depend on the fields of the API: fields.txt may gain lines, but a released line must stay. */
@Tag("core")
class ApiFieldsTest {
    @Test
    void answersHaveTheListedFields() throws Exception {
        Set<String> lines = new TreeSet<>();
        for (ClassPath.ClassInfo found :
                ClassPath.from(Routes.class.getClassLoader()).getTopLevelClasses(Routes.class.getPackageName())) {
            for (Method handler : found.load().getDeclaredMethods()) {
                if (Arrays.equals(handler.getParameterTypes(), new Class<?>[] {User.class, Request.class})
                        && !Modifier.isStatic(handler.getModifiers())
                        && handler.getReturnType().isRecord()
                        && handler.getReturnType() != Response.class) {
                    lines.add(found.getSimpleName() + "." + handler.getName() + "() "
                            + describe(handler.getGenericReturnType(), lines));
                }
            }
        }
        for (Class<?> login : Console.class.getDeclaredClasses()) {
            describe(login, lines);
        }
        Files.write(Path.of("target", "fields.txt"), lines);
        assertThat(lines)
                .as("target/fields.txt")
                .containsExactlyElementsOf(Resources.readLines(getClass().getResource("fields.txt"), UTF_8));
    }

    /** Returns the short name of a type, and adds the fields of all records in it. */
    private static String describe(Type type, Set<String> lines) {
        String name = type.getTypeName().replaceAll("[a-z]+\\.", "");
        if (type instanceof ParameterizedType generic) {
            Lists.asList(generic.getRawType(), generic.getActualTypeArguments()).forEach(part -> describe(part, lines));
        } else if (type instanceof Class<?> plain && plain.isRecord()) {
            for (RecordComponent field : plain.getRecordComponents()) {
                lines.add(name + "." + field.getName() + " " + describe(field.getGenericType(), lines));
            }
        }
        return name;
    }
}
