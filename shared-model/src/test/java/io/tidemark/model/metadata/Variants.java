package io.tidemark.model.metadata;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Makes the copies of a value that differ from it in one number, flag, text or constant, at any depth of records and lists. */
final class Variants {
    private Variants() {}

    static List<?> of(Object value) throws ReflectiveOperationException {
        return switch (value) {
            case Integer number -> List.of(number + 1);
            case Long number -> List.of(number + 1);
            case Double number -> List.of(number + 1);
            case Byte number -> List.of((byte) (number + 1));
            case Boolean flag -> List.of(!flag);
            case String text -> List.of(text + "x");
            case Enum<?> constant ->
                List.of((Object[]) constant.getDeclaringClass().getEnumConstants());
            case List<?> list -> ofList(list);
            case Record record -> ofRecord(record);
            case null, default -> List.of();
        };
    }

    private static List<List<Object>> ofList(List<?> list) throws ReflectiveOperationException {
        List<List<Object>> variants = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
            for (Object element : of(list.get(i))) {
                List<Object> variant = new ArrayList<>(list);
                variant.set(i, element);
                variants.add(variant);
            }
        }
        return variants;
    }

    private static List<Object> ofRecord(Record record) throws ReflectiveOperationException {
        RecordComponent[] components = record.getClass().getRecordComponents();
        Constructor<?> constructor = record.getClass()
                .getDeclaredConstructor(
                        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : components) {
            values.add(component.getAccessor().invoke(record));
        }
        List<Object> variants = new ArrayList<>();
        for (List<Object> arguments : ofList(values)) {
            try {
                variants.add(constructor.newInstance(arguments.toArray()));
            } catch (InvocationTargetException refused) {
                // No record can have these values.
            }
        }
        return variants;
    }
}
