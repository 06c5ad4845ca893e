import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.MethodElement;
import java.lang.classfile.attribute.StackMapTableAttribute;

/** Removes the names of local variables from a class, which only debuggers read. Line numbers stay. */
final class LocalNames {
  private static final ClassFile WITHOUT_NAMES =
      ClassFile.of(
          ClassFile.DebugElementsOption.DROP_DEBUG,
          ClassFile.ConstantPoolSharingOption.NEW_POOL,
          ClassFile.AttributesProcessingOption.DROP_UNKNOWN_ATTRIBUTES,
          ClassFile.DeadCodeOption.KEEP_DEAD_CODE,
          ClassFile.StackMapsOption.DROP_STACK_MAPS);

  private LocalNames() {}

  static byte[] remove(byte[] file) {
    return WITHOUT_NAMES.transformClass(WITHOUT_NAMES.parse(file), ClassTransform.transformingMethods(LocalNames::copy));
  }

  /** The stack maps are copied, because computing them needs all superclasses, and optional ones are missing. */
  private static void copy(MethodBuilder method, MethodElement element) {
    if (element instanceof CodeModel code) {
      var frames = code.findAttribute(Attributes.stackMapTable()).map(old -> StackMapTableAttribute.of(old.entries()));
      method.transformCode(code, CodeTransform.endHandler(builder -> frames.ifPresent(builder::with)));
    } else {
      method.with(element);
    }
  }
}
