package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Erases records; its nested commands erase a tenant and a collection. */
@Command(
    name = "erase",
    description =
        "Erase records from every moment and every file. Shows what it would erase, and asks.")
final class EraseCommand extends RecordsCommand {

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "Where they are.")
  String collection = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "ID",
      description = "Their ids, also of deleted records.")
  List<String> ids = List.of();

  @Option(names = "--filter", paramLabel = "FILTER", description = "All records that match now.")
  Optional<String> filter = Optional.empty();

  @Mixin EraseOptions options = new EraseOptions();

  @Override
  protected int run(RestClient api, Output out) throws IOException, InterruptedException {
    if (ids.isEmpty() == filter.isEmpty()) {
      throw new UsageException("give ids or --filter, one of the two");
    }
    ObjectNode body = RestClient.object().put("collection", collection);
    filter.ifPresent(text -> body.set("filters", SearchCommand.filter(text)));
    ids.stream().distinct().forEach(id -> body.withArrayProperty("ids").add(id));
    return options.erase(api, body, commandLine(), connection.json);
  }

  @Command(
      name = "erase",
      description =
          "Erase all records of a tenant from every moment and every file. Shows what it would erase, and asks.")
  static final class OfTenant extends ClientCommand {
    @Parameters(index = "0", paramLabel = "COLLECTION", description = "A collection with tenancy.")
    String collection = "";

    @Parameters(index = "1", paramLabel = "TENANT", description = "Its name.")
    String tenant = "";

    @Mixin EraseOptions options = new EraseOptions();

    @Override
    protected int run(RestClient api, Output out) throws IOException, InterruptedException {
      ObjectNode body = RestClient.object().put("collection", collection).put("scope", "tenant");
      return options.erase(
          api.ofTenant(Optional.of(TenantCommand.checked(tenant))),
          body,
          commandLine(),
          connection.json);
    }
  }

  @Command(
      name = "erase",
      description =
          "Drop a collection, unless it was dropped, and erase its records from every file. Shows what it would erase, and asks.")
  static final class OfCollection extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "Its name.")
    String name = "";

    @Option(
        names = "--collection-id",
        paramLabel = "ID",
        description = "Chooses among the collections that have had the name. Default: the newest.")
    Optional<Long> id = Optional.empty();

    @Mixin EraseOptions options = new EraseOptions();

    @Override
    protected int run(RestClient api, Output out) throws IOException, InterruptedException {
      ObjectNode body = RestClient.object().put("collection", name).put("scope", "collection");
      id.ifPresent(given -> body.put("collection_id", given));
      return options.erase(api, body, commandLine(), connection.json);
    }
  }
}
