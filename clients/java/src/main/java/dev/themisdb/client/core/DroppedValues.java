package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.DeserializationContext;
import java.lang.reflect.Type;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that reads of a type have dropped stored data, which a put of that type would destroy.
 * A record has no room to carry such data, and a put may be meant to replace it, so this only
 * warns.
 */
final class DroppedValues {

  private final Type type;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile @Nullable String example;

  DroppedValues(Type type) {
    this.type = type;
  }

  /** Records a loss in the read that is running. */
  static void report(DeserializationContext context, String what) {
    if (context.getAttribute(DroppedValues.class) instanceof DroppedValues dropped
        && dropped.example == null) {
      dropped.example = what;
    }
  }

  /** Warns at the first put after a loss. */
  void beforePut(String collection) {
    if (example != null && !hasWarned.getAndSet(true)) {
      HookList.LOGGER.log(
          System.Logger.Level.WARNING,
          "a read as "
              + type.getTypeName()
              + " dropped "
              + example
              + ", so writing such an object back to '"
              + collection
              + "' loses data: use update or patch, or a type that holds it");
    }
  }
}
