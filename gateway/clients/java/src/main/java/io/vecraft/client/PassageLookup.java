package io.vecraft.client;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether the collection of one call has passages. It asks the server at most once. */
final class PassageLookup {
  private final AsyncOperations operations;
  private final String collection;
  private @Nullable CompletableFuture<Boolean> answer;

  PassageLookup(AsyncOperations operations, String collection) {
    this.operations = operations;
    this.collection = collection;
  }

  /** An outage is a failure: after a guess, a repeated call could send other requests. */
  synchronized CompletableFuture<Boolean> hasPassages() {
    if (answer == null) {
      answer =
          operations
              .collection(collection)
              .thenApply(PassageLookup::in)
              .exceptionallyCompose(e ->
                  // The write may create the collection, and needs no permission to describe it.
                  e.getCause() instanceof NotFoundException
                          || e.getCause() instanceof PermissionDeniedException
                      ? CompletableFuture.completedFuture(false)
                      : CompletableFuture.failedFuture(e));
    }
    return answer;
  }

  private static boolean in(CollectionInfo info) {
    return Stream.of("embedding", "standby_embedding")
        .anyMatch(name -> Fields.object(info.details(), name).containsKey("passages"));
  }
}
