package dev.themisdb.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Change;
import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.DocumentChange;
import dev.themisdb.client.generated.ChangeType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts the arguments and items of the "changes" command. */
final class Feeds {

  private Feeds() {}

  static List<String> collections(Arguments args) {
    JsonNode given = args.node("collection");
    List<String> names = new ArrayList<>();
    given.forEach(name -> names.add(name.textValue()));
    return given.isArray() ? names : List.of(given.textValue());
  }

  static ChangeFeedOptions options(Arguments args) {
    ChangeFeedOptions.Builder builder = ChangeFeedOptions.builder();
    if (args.has("since")) {
      builder.since(args.text("since"));
    }
    if (args.has("types")) {
      List<ChangeType> types = new ArrayList<>();
      args.node("types").forEach(type -> types.add(ChangeType.of(type.textValue())));
      builder.types(types.toArray(ChangeType[]::new));
    }
    if (args.has("key_prefix")) {
      builder.keyPrefix(args.text("key_prefix"));
    }
    if (args.has("filter")) {
      Map<String, JsonNode> filter = new LinkedHashMap<>();
      args.node("filter")
          .properties()
          .forEach(member -> filter.put(member.getKey(), member.getValue()));
      builder.filter(filter);
    }
    if (args.has("follow")) {
      builder.follow(args.node("follow").booleanValue());
    }
    return builder.build();
  }

  static JsonNode item(Optional<?> found) {
    if (found.isEmpty()) {
      return Wire.object().put("end", true);
    }
    if (found.get() instanceof DocumentChange<?> typed) {
      ObjectNode item = Wire.object().put("type", typed.type().wire()).put("key", typed.key());
      item.put("position", typed.event().position()).set("document", Models.json(typed.document()));
      if (typed.before() != null) {
        item.set("before", Models.json(typed.before()));
      }
      return Wire.object().set("item", item);
    }
    Change change = (Change) found.get();
    ObjectNode item = Wire.object().put("type", change.type().wire()).put("key", change.key());
    item.put("version", change.version()).put("urn", change.urn().toString());
    item.put("position", change.position()).set("document", change.document());
    if (change.endsTransaction() != null) {
      item.put("transaction", change.transaction());
      item.put("transaction_size", change.transactionSize());
      item.put("ends_transaction", change.endsTransaction()).set("before", change.before());
    }
    return Wire.object().set("item", item);
  }
}
