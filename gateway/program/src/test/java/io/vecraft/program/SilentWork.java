package io.vecraft.program;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** Finds the places in a class where work could fail without anybody learning of it. */
final class SilentWork {
  /** These put what their function throws into the future that they return. */
  private static final Pattern CALLBACK =
      Pattern.compile(
          "java/util/concurrent/(CompletableFuture|CompletionStage)"
              + "\\.(then|whenComplete|handle|exceptionally|runAsync|supplyAsync).*");

  private SilentWork() {}

  static List<String> in(JavaClass type) throws IOException {
    var found = new ArrayList<String>();
    for (JavaAccess<?> access : type.getAccessesFromSelf()) {
      if (isRaw(access.getTargetOwner(), access.getName())) {
        found.add(type.getName() + " uses " + access.getName());
      }
    }
    // ArchUnit does not know what becomes of a result.
    try (InputStream bytes = type.getSource().orElseThrow().getUri().toURL().openStream()) {
      for (MethodModel method : ClassFile.of().parse(bytes.readAllBytes()).methods()) {
        method.code().stream()
            .flatMap(code -> droppedFutures(code).stream())
            .forEach(call -> found.add(type.getName() + " drops the future of " + call));
      }
    }
    return found;
  }

  private static boolean isRaw(JavaClass owner, String name) {
    if (owner.isAssignableTo(Thread.class)) {
      return name.matches("<init>|ofPlatform|ofVirtual|startVirtualThread");
    }
    if (owner.isAssignableTo(Executor.class)) {
      return name.matches("submit|schedule.*")
          || (name.equals("<init>") && owner.getPackageName().startsWith("java."));
    }
    return owner.isEquivalentTo(Executors.class) || owner.isEquivalentTo(Timer.class);
  }

  private static List<String> droppedFutures(CodeModel code) {
    List<Instruction> steps =
        code.elementStream()
            .filter(Instruction.class::isInstance)
            .map(Instruction.class::cast)
            .toList();
    var dropped = new ArrayList<String>();
    for (int i = 0; i + 1 < steps.size(); i++) {
      if (steps.get(i) instanceof InvokeInstruction call
          && CALLBACK.matcher(call.owner().asInternalName() + "." + call.name()).matches()
          && drops(steps.subList(i + 1, steps.size()))) {
        dropped.add(call.name().stringValue());
      }
    }
    return dropped;
  }

  /** Whether the first step discards a result, or stores it in a variable that is not read. */
  private static boolean drops(List<Instruction> steps) {
    return steps.getFirst() instanceof StoreInstruction store
        ? steps.stream().noneMatch(s -> s instanceof LoadInstruction l && l.slot() == store.slot())
        : steps.getFirst().opcode() == Opcode.POP;
  }
}
