package io.vecraft.coordinator.erasure;

import com.google.protobuf.ByteString;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is to be erased. The scope of records has ids or a filter; the other scopes have neither.
 *
 * @param collectionId that the name must stand for, or did last; 0 for the newest
 * @param ids as the client names them
 * @param idsHash of a preview, if only its records may be erased
 */
public record ErasureRequest(
    String collection,
    long collectionId,
    EraseScope scope,
    List<String> ids,
    Optional<Filter> filter,
    String reason,
    Optional<String> idsHash) {

  /** Stands for the ids of an erasure. They are sorted, because a split changes their order. */
  public static String hashOfIds(Erase erase) {
    String[] ids = erase.getIdsList().stream().sorted().toArray(String[]::new);
    return HexFormat.of().formatHex(RequestDigest.ofTexts("ids", ids).toByteArray());
  }

  /** It leaves out the filter, whose values are contents: a digest would confirm a guess. */
  ByteString digest() {
    Stream<String> head = Stream.of(collection, Long.toString(collectionId), scope.name(), reason);
    return RequestDigest.ofTexts("erase", Stream.concat(head, ids.stream()).toArray(String[]::new));
  }
}
