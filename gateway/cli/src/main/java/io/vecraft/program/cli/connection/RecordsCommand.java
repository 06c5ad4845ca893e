package io.vecraft.program.cli.connection;

import io.vecraft.journal.api.Tenants;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A command about records, which a collection with tenancy keeps apart by tenant. */
public abstract class RecordsCommand extends ClientCommand {
  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "Whose records, in a collection with tenancy.")
  Optional<String> tenant = Optional.empty();

  @Override
  RestClient scoped(RestClient api) {
    if (tenant.isPresent() && !Tenants.isName(tenant.get())) {
      throw new UsageException("--tenant: " + Tenants.RULE);
    }
    return api.ofTenant(tenant);
  }
}
