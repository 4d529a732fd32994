package dev.themisdb.samples;

import dev.themisdb.client.AsyncDatabase;
import dev.themisdb.client.Themis;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A hundred writes at once, with futures. */
final class AsyncClient {

  record Note(int number) {}

  public static void main(String[] args) {
    try (AsyncDatabase db = Themis.connectAsync(Sample.url())) {
      var notes = db.collection("notes", Note.class);
      List<UUID> keys = Stream.generate(UUID::randomUUID).limit(100).toList();
      var writes =
          IntStream.range(0, keys.size()).mapToObj(n -> notes.put(keys.get(n), new Note(n)));
      long deleted =
          CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
              .thenCompose(written -> notes.getMany(keys))
              .thenAccept(found -> System.out.println("the last: " + found.get(99).orElseThrow()))
              .thenCompose(read -> notes.deleteMany(keys))
              .join();
      Sample.check(deleted == keys.size());
    }
  }
}
