package io.vecraft.program;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.vecraft.common.Threads;
import io.vecraft.coordinator.AliasGuard;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.write.WritePath;
import io.vecraft.edge.auth.CallScope;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.life.ReplicaLife;
import io.vecraft.storage.node.replica.CheckpointFiles;
import io.vecraft.storage.node.replica.Feed;
import io.vecraft.storage.node.replica.ReplicaMemory;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Dependencies between the folders go one way: the diagram of docs/concepts/architecture.md. */
class ArchitectureTest {
  private static final String NODE = "io.vecraft.storage.node.";
  private static final String SHARD = "io.vecraft.storage.shard.";

  private static JavaClasses classes;

  /** A folder or a part of the server, its packages, and the others that it may use. */
  private enum Folder {
    COMMON("common journal.api proto.journal"),
    CLOCK("journal.clock", COMMON),
    CATALOG("journal.catalog", COMMON, CLOCK),
    LOG("journal.log", COMMON, CLOCK, CATALOG),
    ARCHIVE("journal.archive proto.archive", COMMON, CLOCK, CATALOG),
    CLOUD("journal.cloud", COMMON, ARCHIVE),
    CLIENT("journal.client", COMMON, CLOCK, CATALOG),
    INDEX("index"),
    STORAGE("storage proto.storage", COMMON, CLOCK, CATALOG, CLIENT, INDEX),
    COORDINATOR("coordinator proto.query", COMMON, CLOCK, CATALOG, CLIENT, INDEX, STORAGE),
    INFERENCE("inference", COMMON, INDEX),
    EDGE(
        "edge proto.api proto.edge",
        INFERENCE,
        COMMON,
        CLOCK,
        CATALOG,
        CLIENT,
        INDEX,
        STORAGE,
        COORDINATOR),
    QDRANT("qdrant", COMMON, CLOCK, CATALOG, CLIENT, INDEX, STORAGE, COORDINATOR, EDGE),
    MCP("mcp", COMMON, CLOCK, CATALOG, CLIENT, INDEX, STORAGE, COORDINATOR, EDGE),
    CONSOLE("console", COMMON, EDGE),
    CONTROL("control", COMMON, CLOCK, CATALOG, CLIENT, STORAGE),
    JAVA_CLIENT("client"),
    BENCH(
        "bench", INFERENCE, COMMON, CLOCK, CATALOG, LOG, CLIENT, INDEX, STORAGE, COORDINATOR, EDGE),
    ASSEMBLY("program.assembly", engineAnd(QDRANT, MCP, CONSOLE)),
    RECOVERY("program.recovery", engineAnd(ASSEMBLY)),
    STANDALONE("program.standalone", engineAnd(ASSEMBLY, RECOVERY, CONTROL)),
    ROLE("program.role", engineAnd(ASSEMBLY, RECOVERY, CONTROL)),
    IMPORTER(
        "program.imports program.follow program.rest program.failure", COMMON, INDEX, JAVA_CLIENT),
    CLI(
        "program.cli program.local",
        engineAnd(
            ASSEMBLY, RECOVERY, STANDALONE, ROLE, CONTROL, IMPORTER, JAVA_CLIENT, BENCH, MCP));

    private final List<String> packages;
    private final Set<Folder> used;

    Folder(String packages, Folder... used) {
      this.packages = Arrays.stream(packages.split(" ")).map(p -> "io.vecraft." + p).toList();
      this.used = Set.of(used);
    }

    /** The folders that a server is assembled from, and others. */
    private static Folder[] engineAnd(Folder... others) {
      Stream<Folder> engine =
          Stream.of(
              COMMON,
              CLOCK,
              CATALOG,
              LOG,
              ARCHIVE,
              CLOUD,
              CLIENT,
              INDEX,
              INFERENCE,
              STORAGE,
              COORDINATOR,
              EDGE);
      return Stream.concat(engine, Arrays.stream(others)).toArray(Folder[]::new);
    }

    static Optional<Folder> of(JavaClass type) {
      String name = type.getPackageName() + ".";
      return Arrays.stream(values())
          .filter(folder -> folder.packages.stream().anyMatch(p -> name.startsWith(p + ".")))
          .findFirst();
    }
  }

  @BeforeAll
  static void importClasses() {
    classes =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/io/vecraft/hooks/"))
            .importPackages("io.vecraft");
  }

  /** They take half a gigabyte, which would slow down the search for leaks after each class. */
  @AfterAll
  static void forgetClasses() {
    classes = null;
  }

  @Test
  void foldersDependOneWay() {
    var forbidden = new TreeSet<String>();
    var seen = EnumSet.noneOf(Folder.class);
    for (JavaClass type : classes) {
      Folder from = Folder.of(type).orElseThrow(() -> new AssertionError("no folder: " + type));
      seen.add(from);
      type.getDirectDependenciesFromSelf().stream()
          .map(dependency -> dependency.getTargetClass().getBaseComponentType())
          .filter(target -> target.getPackageName().startsWith("io.vecraft."))
          .filter(target -> Folder.of(target).filter(to -> isAllowed(from, to)).isEmpty())
          .forEach(target -> forbidden.add(type.getName() + " uses " + target.getName()));
    }
    assertThat(forbidden).isEmpty();
    assertThat(seen).containsExactlyInAnyOrder(Folder.values());
  }

  private static boolean isAllowed(Folder from, Folder to) {
    return from == to || from.used.contains(to);
  }

  @Test
  void theIndexLibraryKnowsNeitherNetworkNorJournal() {
    noClasses()
        .that()
        .resideInAPackage("io.vecraft.index..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.grpc..", "io.netty..", "java.net..", "io.vecraft.journal..", "io.vecraft.proto..")
        .check(classes);
  }

  @Test
  void onlyTheCommandLineReadsArguments() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.vecraft.program.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("picocli..")
        .check(classes);
  }

  @Test
  void onlyItsCommandsUseTheBench() {
    assertThat(usersFromOutside("io.vecraft.bench"))
        .isNotEmpty()
        .allMatch(user -> user.startsWith("io.vecraft.program.cli.bench."));
    assertThat(usersFromOutside("io.vecraft.program.cli.bench"))
        .containsExactly("io.vecraft.program.cli.Vecraft");
  }

  /** The classes of other packages that depend on the package or on one below it. */
  private static List<String> usersFromOutside(String name) {
    return classes.stream()
        .filter(type -> type.getName().startsWith(name + "."))
        .flatMap(type -> type.getDirectDependenciesToSelf().stream())
        .map(dependency -> dependency.getOriginClass().getName())
        .filter(user -> !user.startsWith(name + "."))
        .distinct()
        .toList();
  }

  @Test
  void onlyTheServicesOfCallsUseTheEngine() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.vecraft.edge.rest..",
            "io.vecraft.edge.grpc..",
            "io.vecraft.edge.body..",
            "io.vecraft.edge.operation..",
            "io.vecraft.qdrant..",
            "io.vecraft.mcp..")
        .should()
        .dependOnClassesThat(
            equivalentTo(QueryProcessor.class)
                .or(equivalentTo(WritePath.class))
                .or(equivalentTo(Lineage.class))
                .or(equivalentTo(CollectionAdmin.class)))
        .check(classes);
  }

  @Test
  void theGatewayReadsAndWritesOnlyWithTheScopeOfACheckedCall() {
    assertThat(makersInTheGateway(AliasGuard.class)).containsExactly("Permit");
    assertThat(makersInTheGateway(CallScope.class)).containsExactly("Permit");
    assertThat(makersInTheGateway(ReadOptions.class)).containsExactly("ReadParams");
    assertThat(makersInTheGateway(WriteContext.class)).containsExactly("Call");
  }

  /** The classes that use a constructor, a static method or a constant of the type. */
  private static Set<String> makersInTheGateway(Class<?> type) {
    var makers = new TreeSet<String>();
    for (JavaAccess<?> access : classes.get(type).getAccessesToSelf()) {
      boolean makes =
          access instanceof JavaConstructorCall
              || access
                  .getTarget()
                  .resolveMember()
                  .filter(member -> member.getModifiers().contains(JavaModifier.STATIC))
                  .isPresent();
      if (makes
          && access
              .getOriginOwner()
              .getPackageName()
              .matches("io\\.vecraft\\.(edge|qdrant|mcp|console).*")) {
        makers.add(access.getOriginOwner().getSimpleName());
      }
    }
    return makers;
  }

  @Test
  void thePackagesOfAShardUseOnlyThoseBeforeThem() {
    useOnlyThoseBefore(SHARD, "format", "state", "read", "task", "rewrite");
  }

  @Test
  void thePackagesOfTheCoordinatorUseOnlyThoseBeforeThem() {
    useOnlyThoseBefore(
        "io.vecraft.coordinator.",
        "query",
        "read",
        "read.rpc",
        "request",
        "append",
        "admin",
        "expiry",
        "write",
        "erasure",
        "lineage");
  }

  @Test
  void theServicesOfTheEdgeUseOnlyThoseBeforeThem() {
    List<String> order =
        Stream.of(
                "auth",
                "call",
                "text",
                "write",
                "read",
                "search",
                "identity",
                "admin",
                "lineage",
                "service",
                "operation",
                "rest",
                "grpc")
            .map("io.vecraft.edge."::concat)
            .toList();
    for (int i = 1; i < order.size(); i++) {
      noClasses()
          .that()
          .resideInAPackage(order.get(i - 1))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(order.subList(i, order.size()).toArray(String[]::new))
          .check(classes);
    }
  }

  private static void useOnlyThoseBefore(String parent, String... names) {
    List<String> rooms = Stream.of(names).map(parent::concat).toList();
    for (JavaClass type : classes.that(resideInAPackage(parent + "*.."))) {
      int own = rooms.indexOf(type.getPackageName());
      assertThat(own).as("the package of %s", type.getName()).isNotNegative();
      assertThat(type.getDirectDependenciesFromSelf())
          .noneMatch(used -> rooms.indexOf(used.getTargetClass().getPackageName()) > own);
    }
  }

  @Test
  void thePackagesOfANodeUseOnlyThoseBeforeThem() {
    useOnlyThoseBefore(
        NODE, "life", "budget", "config", "replica", "feed", "fetch", "supervisor", "job");
  }

  @Test
  void theLifeOfAReplicaIsAPureFunction() {
    noClasses()
        .that()
        .resideInAPackage(NODE + "life")
        .should()
        .dependOnClassesThat(
            resideOutsideOfPackages(
                    NODE + "life",
                    "java.lang..",
                    "java.util",
                    "java.util.function",
                    "org.jspecify..")
                .or(belongToAnyOf(System.class, Thread.class, Random.class)))
        .check(classes);
  }

  @Test
  void onlyTheSupervisorChangesWhatAReplicaConsistsOf() {
    assertThat(callers(ReplicaLife.class, "on")).containsExactly("Slot");
    assertThat(callers(ShardReplica.class, "<init>|mount|refuse")).containsExactly("Slot");
    assertThat(callers(ReplicaRegistry.class, "add|remove")).containsExactly("Slot");
    assertThat(callers(ReplicaGroup.class, "add|release")).containsExactly("Slot");
    assertThat(callers(Feed.class, "<init>|next")).containsExactly("Slot");
    assertThat(callers(ReplicaMemory.class, "<init>|retire")).containsExactly("Removals", "Slot");
    assertThat(callers(CheckpointFiles.class, "setAside|restored")).containsExactly("Fetches");
    assertThat(callers(ShardDirectory.class, "remove|removeCollections"))
        .containsExactly("Removals");
  }

  @Test
  void onlyALeaseReachesTheMemoryOfAReplica() {
    var holders = new TreeSet<String>();
    for (JavaClass type : classes.that(resideInAPackage(NODE + "."))) {
      if (type.getFields().stream().anyMatch(field -> mentionsState(field.getType()))
          || type.getMethods().stream()
              .filter(method -> !method.getModifiers().contains(JavaModifier.PRIVATE))
              .anyMatch(method -> mentionsState(method.getReturnType()))) {
        holders.add(type.getSimpleName());
      }
    }

    assertThat(holders)
        .containsExactlyInAnyOrder(
            "ReplicaMemory",
            "Lease",
            // The replay asks it, and it has the leases of its feeds.
            "ReplicaGroup",
            // These have a state that is no replica's yet, or a lease for as long as they exist.
            "Opened",
            "SharedCompaction",
            "Due",
            "Parent");
    assertThat(callers(ReplicaMemory.class, "lease")).containsExactly("Feed", "ShardReplica");
    assertThat(callers(Feed.class, "lease")).containsExactly("Hooks", "ReplicaGroup");
  }

  private static boolean mentionsState(JavaType type) {
    return !type.toErasure().getPackageName().equals("java.util.function")
        && type.getAllInvolvedRawTypes().stream().anyMatch(t -> t.isEquivalentTo(ShardState.class));
  }

  /** The other classes that use some methods or constructors of a type. */
  private static Set<String> callers(Class<?> type, String names) {
    return classes.get(type).getAccessesToSelf().stream()
        .filter(access -> access.getName().matches(names))
        .map(access -> access.getOriginOwner().getSimpleName())
        .filter(caller -> !caller.equals(type.getSimpleName()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void readsOfAShardChangeNothing() {
    var writes = new TreeSet<String>();
    for (JavaClass type : classes.that(resideInAnyPackage(SHARD + "read", SHARD + "task"))) {
      type.getCodeUnitAccessesFromSelf().stream()
          .filter(ArchitectureTest::changesAShard)
          .forEach(access -> writes.add(access.getDescription()));
    }
    assertThat(writes).isEmpty();
  }

  /**
   * The compiler protects the tables, whose writing methods are package-private. Of the public
   * methods of a state and its indexes, those without a result write, and those named here.
   */
  private static boolean changesAShard(JavaCodeUnitAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    if (!owner.getPackageName().equals(SHARD + "state")
        && !owner.getSimpleName().matches("VectorIndex|MetadataIndex|SparsePostings")) {
      return false;
    }
    String name = access.getName();
    return access.getTarget().getRawReturnType().isEquivalentTo(void.class)
        // The last one only measures the time of searches.
        ? !name.matches("check|ordinals|read|readAhead|score|scannedWaiting")
        : name.matches(
            "<init>|create|open|add|append|store.*|cut|commit|checkpoint|releasables|siblings.*"
                + "|step|follow|link(Some|Next)|(review|encode|build)Next|deferBuild");
  }

  @Test
  void noWorkEndsInSilence() throws IOException {
    // The first three cannot use Threads; the bench is no part of a server.
    var exempt = EnumSet.of(Folder.INDEX, Folder.IMPORTER, Folder.JAVA_CLIENT, Folder.BENCH);
    var silent = new TreeSet<String>();
    for (JavaClass type : classes.that(not(belongToAnyOf(Threads.class)))) {
      if (!exempt.contains(Folder.of(type).orElseThrow())) {
        silent.addAll(SilentWork.in(type));
      }
    }
    assertThat(silent).as("to be done through Threads or BackgroundLoop").isEmpty();
  }

  private static final class Careless {
    CompletableFuture<Void> run(Runnable work, CompletableFuture<Void> future) {
      Thread.ofVirtual().start(work);
      Executors.newScheduledThreadPool(1).scheduleAtFixedRate(work, 0, 1, TimeUnit.SECONDS);
      future.thenRun(work);
      var unused = CompletableFuture.runAsync(work);
      var kept = future.whenComplete((_, _) -> work.run());
      return kept;
    }
  }

  @Test
  void workThatCouldEndInSilenceIsFound() throws IOException {
    assertThat(SilentWork.in(new ClassFileImporter().importClass(Careless.class)))
        .map(found -> found.substring(Careless.class.getName().length() + 1))
        .containsExactlyInAnyOrder(
            "uses ofVirtual",
            "uses newScheduledThreadPool",
            "uses scheduleAtFixedRate",
            "drops the future of thenRun",
            "drops the future of runAsync");
  }

  /**
   * Memory that grows with the data or with a request comes from {@code OffHeap}, {@code
   * SharedBytes} or a {@code RowStore}, which count it. A class joins this list only if the size of
   * what it allocates is bounded by a constant.
   */
  @Test
  void memoryOutsideTheHeapIsCounted() {
    var uncounted = new TreeMap<String, List<String>>();
    for (JavaClass type : classes.that(not(resideInAnyPackage("io.vecraft.bench..")))) {
      if (!Allocations.in(type).isEmpty()) {
        uncounted.put(type.getName().replaceAll(".*\\.|\\$.*", ""), Allocations.in(type));
      }
    }
    assertThat(uncounted)
        .containsOnlyKeys(
            // These are the counted ways.
            "OffHeap",
            "NativeMemory",
            "SharedBytes",
            "RowFile",
            // These take a path, a header or a buffer of a fixed size.
            "FileBacking",
            "LogMark",
            "FlushMark",
            "FileClockBound",
            "ActiveSegment",
            "RuntimeLibraries",
            // These take scratch memory for one search, and for one batch of a model.
            "Beam",
            "QueryTable",
            "OnnxGraph",
            "BertInputs",
            // This copies an answer that its request has reserved.
            "Answer");
  }

  private static final class Greedy {
    IntFunction<ByteBuffer> run(int bytes) {
      Arena.ofAuto().allocate(bytes);
      return ByteBuffer::allocateDirect;
    }
  }

  @Test
  void memoryThatIsNotCountedIsFound() {
    assertThat(Allocations.in(new ClassFileImporter().importClass(Greedy.class)))
        .containsExactly("allocate", "allocateDirect", "ofAuto");
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.vecraft.(**)").should().beFreeOfCycles().check(classes);
  }
}
