package io.vecraft.program.cli.arguments;

import io.vecraft.inference.model.ModelException;
import io.vecraft.inference.model.ModelSource;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an argument that names a local model. */
public final class ModelArgument implements ITypeConverter<ModelSource> {
  /** The forms of the argument, for the help. */
  public static final String FORMS =
      "OWNER/NAME or OWNER/NAME@REVISION of Hugging Face, DIR, or OWNER/NAME=DIR";

  @Override
  public ModelSource convert(String text) {
    try {
      return ModelSource.parse(text);
    } catch (ModelException e) {
      throw new TypeConversionException(e.reason());
    }
  }
}
