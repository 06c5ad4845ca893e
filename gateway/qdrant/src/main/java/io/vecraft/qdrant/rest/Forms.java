package io.vecraft.qdrant.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.vecraft.edge.body.Bodies;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * How each of Qdrant's messages is read from JSON. A message is an object with the fields of its
 * descriptor, unless another reader is added for it. Safe for concurrent use.
 */
final class Forms {
  private final Map<Descriptor, Function<Body, ? extends Message>> readers =
      new ConcurrentHashMap<>();
  private final Bodies bodies;

  private Forms(Bodies bodies) {
    this.bodies = bodies;
  }

  static Forms of(Bodies bodies) {
    var forms = new Forms(bodies);
    ValueForms.addTo(forms);
    VectorForms.addTo(forms);
    FilterForms.addTo(forms);
    FormulaForms.addTo(forms);
    WriteForms.addTo(forms);
    ReadForms.addTo(forms);
    CollectionForms.addTo(forms);
    IndexForms.addTo(forms);
    return forms;
  }

  /**
   * Reads a whole body.
   *
   * @param ignored takes the path of each unknown field, and the words of its warning
   */
  <B> B read(byte[] body, Form<B> form, BiConsumer<String, String> ignored) {
    return Body.read(body, bodies, this, ignored, form::read);
  }

  <M extends Message> void add(M prototype, Function<Body, M> reader) {
    readers.put(prototype.getDescriptorForType(), reader);
  }

  void add(Form<? extends Message.Builder> form) {
    readers.put(form.newBuilder().getDescriptorForType(), in -> form.read(in).build());
  }

  /** Adds messages of which JSON has only the value of their one field. */
  void addBare(Message... prototypes) {
    for (Message prototype : prototypes) {
      Descriptor type = prototype.getDescriptorForType();
      readers.put(
          type,
          in -> {
            Message.Builder builder = prototype.newBuilderForType();
            FieldValues.read(in, builder, type.getFields().getFirst());
            return builder.build();
          });
    }
  }

  Function<Body, ? extends Message> reader(Message prototype) {
    Descriptor type = prototype.getDescriptorForType();
    Function<Body, ? extends Message> known = readers.get(type);
    return known != null ? known : readers.computeIfAbsent(type, _ -> plain(prototype));
  }

  private static Function<Body, Message> plain(Message prototype) {
    Form<Message.Builder> form = Form.of(prototype::newBuilderForType);
    return in -> form.read(in).build();
  }
}
