package io.tidemark.broker;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.signature.SignatureReader;
import org.objectweb.asm.signature.SignatureVisitor;

/**
 * Lists the classes and methods that one class file uses, for the checks of the code's own rules. It holds only names,
 * because ArchUnit's full model of all classes takes too long to build for {@code mvn test}.
 *
 * @param uses the other classes that its declarations and instructions name
 * @param calls the methods that it calls or refers to, as {@code java.lang.System.nanoTime}
 * @param firstOfMain the first method or field that its {@code main} method uses, in that form; null without such a
 *     method
 */
record CompiledClass(String name, boolean isTest, Set<String> uses, Set<String> calls, String firstOfMain) {
    /** The classes of all modules by name, with the tests, and without the generated messages. */
    static final Map<String, CompiledClass> ALL = readAll();

    static CompiledClass of(Class<?> type) {
        return ALL.get(type.getName());
    }

    static String packageOf(String className) {
        return className.substring(0, Math.max(0, className.lastIndexOf('.')));
    }

    /** A module is a folder or a jar: "mvn verify" packs each module before it tests the next one. */
    private static Map<String, CompiledClass> readAll() {
        List<CompiledClass> classes = new ArrayList<>();
        try {
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                Path path = Path.of(entry);
                boolean isTest = path.endsWith("test-classes") || entry.endsWith("-tests.jar");
                if (Files.isDirectory(path.resolve("io/tidemark"))) {
                    classes.addAll(readBelow(path, isTest));
                } else if (entry.matches(".*/(shared-model|metadata-quorum)-[^/]*\\.jar")) {
                    try (FileSystem jar = FileSystems.newFileSystem(path)) {
                        classes.addAll(readBelow(jar.getPath("/"), isTest));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, CompiledClass> byName = new HashMap<>();
        classes.forEach(type -> byName.putIfAbsent(type.name(), type));
        return byName;
    }

    private static List<CompiledClass> readBelow(Path root, boolean isTest) throws IOException {
        List<CompiledClass> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root.resolve("io/tidemark"))) {
            for (Path file : files.toList()) {
                if (file.toString().endsWith(".class") && !file.toString().contains("/codec/proto/")) {
                    Names names = new Names();
                    new ClassReader(Files.readAllBytes(file))
                            .accept(names, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
                    classes.add(names.asClass(isTest));
                }
            }
        }
        return classes;
    }

    /** Collects the names of one class file. */
    private static final class Names extends ClassVisitor {
        private final Set<String> uses = new HashSet<>();
        private final Set<String> calls = new HashSet<>();
        private String name;
        private String firstOfMain;

        private final SignatureVisitor signatures = new SignatureVisitor(Opcodes.ASM9) {
            @Override
            public void visitClassType(String type) {
                use(type);
            }
        };

        private final AnnotationVisitor annotations = new AnnotationVisitor(Opcodes.ASM9) {
            @Override
            public void visit(String key, Object value) {
                useConstant(value);
            }

            @Override
            public AnnotationVisitor visitArray(String key) {
                return this;
            }
        };

        Names() {
            super(Opcodes.ASM9);
        }

        CompiledClass asClass(boolean isTest) {
            uses.remove(name);
            return new CompiledClass(name, isTest, uses, calls, firstOfMain);
        }

        private static String dotted(String internalName) {
            return internalName.replace('/', '.').intern();
        }

        private void use(String... types) {
            for (String type : types == null ? new String[0] : types) {
                if (type != null && type.startsWith("[")) {
                    useAllOf(type);
                } else if (type != null) {
                    uses.add(dotted(type));
                }
            }
        }

        /** Takes the descriptor or generic signature of a class, method or field. */
        private void useAllOf(String signature) {
            if (signature != null) {
                new SignatureReader(signature).accept(signatures);
            }
        }

        private void useConstant(Object constant) {
            if (constant instanceof Type type && type.getSort() != Type.METHOD) {
                useAllOf(type.getDescriptor());
            } else if (constant instanceof Handle handle) {
                call(handle.getOwner(), handle.getName());
            }
        }

        private void call(String owner, String method) {
            use(owner);
            calls.add(dotted(owner + "." + method));
        }

        @Override
        public void visit(int version, int access, String type, String signature, String parent, String[] interfaces) {
            name = dotted(type);
            use(parent);
            use(interfaces);
            useAllOf(signature);
        }

        @Override
        public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
            useAllOf(descriptor);
            return annotations;
        }

        @Override
        public FieldVisitor visitField(int access, String field, String descriptor, String signature, Object value) {
            useAllOf(signature == null ? descriptor : signature);
            return new FieldVisitor(Opcodes.ASM9) {
                @Override
                public AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
                    return Names.this.visitAnnotation(annotation, visible);
                }
            };
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String method, String descriptor, String signature, String[] thrown) {
            useAllOf(signature == null ? descriptor : signature);
            use(thrown);
            boolean isMain = method.equals("main") && descriptor.startsWith("([Ljava/lang/String;)");
            if (isMain) {
                firstOfMain = "";
            }
            return new Instructions(isMain);
        }

        /** Collects the names in one method. */
        private final class Instructions extends MethodVisitor {
            private boolean beginsMain;

            Instructions(boolean isMain) {
                super(Opcodes.ASM9);
                beginsMain = isMain;
            }

            private void noteFirst(String owner, String member) {
                if (beginsMain) {
                    firstOfMain = dotted(owner + "." + member);
                    beginsMain = false;
                }
            }

            @Override
            public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
                return Names.this.visitAnnotation(descriptor, visible);
            }

            @Override
            public AnnotationVisitor visitParameterAnnotation(int parameter, String descriptor, boolean visible) {
                return visitAnnotation(descriptor, visible);
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean onType) {
                noteFirst(owner, method);
                call(owner, method);
            }

            @Override
            public void visitFieldInsn(int opcode, String owner, String field, String descriptor) {
                noteFirst(owner, field);
                use(owner);
            }

            @Override
            public void visitTypeInsn(int opcode, String type) {
                // The compiler adds casts to types that the source never names.
                if (opcode != Opcodes.CHECKCAST) {
                    use(type);
                }
            }

            @Override
            public void visitLdcInsn(Object constant) {
                useConstant(constant);
            }

            @Override
            public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... values) {
                Stream.of(values).forEach(Names.this::useConstant);
            }

            @Override
            public void visitTryCatchBlock(Label start, Label end, Label handler, String type) {
                use(type);
            }
        }
    }
}
