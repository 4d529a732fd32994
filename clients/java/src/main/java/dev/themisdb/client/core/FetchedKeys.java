package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the keys that {@code get(key, type)} has filled in, so that a copy of an object cannot
 * replace its original. Thread-safe.
 *
 * <p>Release 0.4 left such a field empty, so writing the object created a document. Release 0.5
 * replaced the original. A key is recognized by identity, which copying an object preserves.
 */
final class FetchedKeys {

  static final String AMBIGUOUS_WRITE =
      "its key was filled by get(key, type), and that document exists: to replace it, pass a"
          + " PutEntry or build the client with fillKeys(true); to store a copy, clear _key and _id"
          + " or use fillKeys(false)";

  /** The result of a read, and a way to decode it again as it was. */
  private record Origin(Class<?> type, WeakReference<Object> result, Supplier<Object> pristine) {}

  /** The read that has filled each key. Shared, because any client may write the object. */
  private static final Map<Reference<?>, Origin> OWNERS = new ConcurrentHashMap<>();

  private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

  private final ObjectMapper mapper;
  private final Map<Class<?>, List<AnnotatedMember>> accessors = new ConcurrentHashMap<>();

  FetchedKeys(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Records that a read has filled the key and the ID of a document. */
  void mark(Object document, Supplier<Object> pristine) {
    for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
      OWNERS.remove(gone);
    }
    Origin origin = new Origin(document.getClass(), new WeakReference<>(document), pristine);
    keysOf(document).forEach(key -> OWNERS.put(new Identity(key, COLLECTED), origin));
  }

  /** The key of a document if a read has filled it in. All copies of one result share it. */
  @Nullable Object find(Object document) {
    List<Object> keys =
        OWNERS.isEmpty() || !SystemAttributes.isTyped(document) ? List.of() : keysOf(document);
    Origin origin = keys.isEmpty() ? null : OWNERS.get(new Identity(keys.get(0), null));
    return origin != null && origin.type == document.getClass() ? keys.get(0) : null;
  }

  /** Whether a document has a fetched key, but is not the unchanged result of that read. */
  boolean isCopy(Object document) {
    Object key = find(document);
    Origin origin = key == null ? null : OWNERS.get(new Identity(key, null));
    return origin != null
        && !(origin.result.refersTo(document)
            && mapper.valueToTree(document).equals(mapper.valueToTree(origin.pristine.get())));
  }

  /** Whether an ID is one that a read has filled in, so that a changed key overrides it. */
  boolean hasFetchedId(Object document) {
    return !OWNERS.isEmpty()
        && SystemAttributes.isTyped(document)
        && keysOf(document).stream()
            .skip(1)
            .anyMatch(id -> OWNERS.containsKey(new Identity(id, null)));
  }

  private List<Object> keysOf(Object document) {
    List<Object> keys = new ArrayList<>();
    for (AnnotatedMember accessor :
        accessors.computeIfAbsent(document.getClass(), this::introspect)) {
      Object value = accessor.getValue(document);
      Optional<?> key =
          value instanceof Optional<?> optional ? optional : Optional.ofNullable(value);
      key.ifPresent(keys::add);
    }
    return keys;
  }

  private List<AnnotatedMember> introspect(Class<?> type) {
    List<BeanPropertyDefinition> properties =
        mapper.getSerializationConfig().introspect(mapper.constructType(type)).findProperties();
    List<AnnotatedMember> found = new ArrayList<>();
    for (String name : List.of("_key", "_id")) {
      for (BeanPropertyDefinition property : properties) {
        if (property.getName().equals(name) && property.couldSerialize()) {
          AnnotatedMember accessor = property.getAccessor();
          accessor.fixAccess(false);
          found.add(accessor);
        }
      }
    }
    return found;
  }

  private static final class Identity extends WeakReference<Object> {
    private final int hash;

    Identity(Object key, @Nullable ReferenceQueue<Object> queue) {
      super(key, queue);
      hash = System.identityHashCode(key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      Object key = get();
      return this == other || (key != null && other instanceof Identity that && that.refersTo(key));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
