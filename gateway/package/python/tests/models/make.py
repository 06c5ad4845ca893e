"""Makes the small random models of this folder, with the results of sentence-transformers.

It needs the packages sentence-transformers and onnx.
"""

import json
import shutil
from pathlib import Path

import torch
import transformers as hf
from sentence_transformers import CrossEncoder, SentenceTransformer, models
from tokenizers import Tokenizer, pre_tokenizers, processors
from tokenizers.models import WordLevel

HERE = Path(__file__).parent
WORDS = ["<s>", "<pad>", "</s>", "<unk>", "cat", "dog", "sees", "the", "bird"]
# The last is longer than the largest distance that MPNet distinguishes.
TEXTS = ["cat", "the dog sees the cat", " ".join(WORDS[4 + n * n % 5] for n in range(150))]
SHAPE = {
    "vocab_size": len(WORDS),
    "hidden_size": 8,
    "intermediate_size": 16,
    "num_hidden_layers": 2,
    "num_attention_heads": 2,
    "max_position_embeddings": 162,
    "initializer_range": 0.5,
}


def saved(name, network):
    shutil.rmtree(HERE / name, ignore_errors=True)
    network.eval().save_pretrained(HERE / name)
    steps = Tokenizer(WordLevel({word: n for n, word in enumerate(WORDS)}, "<unk>"))
    steps.pre_tokenizer = pre_tokenizers.Whitespace()
    steps.post_processor = processors.RobertaProcessing(("</s>", 2), ("<s>", 0))
    names = ["input_ids", "attention_mask"]
    hf.PreTrainedTokenizerFast(
        tokenizer_object=steps, pad_token="<pad>", model_max_length=160, model_input_names=names
    ).save_pretrained(HERE / name)
    return HERE / name


def embedded(name, network, pooling, *more):
    folder = saved(name, network)
    modules = [models.Transformer(str(folder)), models.Pooling(8, pooling), *more]
    model = SentenceTransformer(modules=modules, device="cpu")
    model.save(str(folder), create_model_card=False)
    return model.encode(TEXTS).tolist()


class WithPast(torch.nn.Module):
    def __init__(self, network):
        super().__init__()
        self.network = network

    def forward(self, ids, mask, key, value):
        cache = hf.DynamicCache()
        cache.update(key, value, 0)
        # The library's own way to make a mask cannot be traced.
        keys = torch.ones_like(mask).cumsum(1)[:, None, None]
        queries = (torch.ones_like(ids).cumsum(1) + key.shape[2])[:, None, :, None]
        hidden = ((keys > queries) | (mask[:, None, None] == 0)) * -1e9
        out = self.network(ids, attention_mask={"full_attention": hidden}, past_key_values=cache)
        return out.last_hidden_state, cache.layers[0].keys


def export(network, folder):
    past = ["past_key_values.0.key", "past_key_values.0.value"]
    axes = {name: {0: "batch", 2: "past"} for name in past}
    axes |= {"input_ids": {0: "batch", 1: "tokens"}, "attention_mask": {0: "batch", 1: "all"}}
    ids, state = torch.ones(1, 3, dtype=torch.long), torch.zeros(1, 2, 2, 4)
    torch.onnx.export(
        WithPast(network).eval(),
        (ids, torch.ones(1, 5, dtype=torch.long), state, state.clone()),
        folder / "model.onnx",
        input_names=["input_ids", "attention_mask", *past],
        output_names=["last_hidden_state", "present.0.key"],
        dynamic_axes=axes,
        dynamo=False,
    )
    (folder / "model.safetensors").unlink()


torch.manual_seed(1)
roberta = hf.XLMRobertaConfig(**SHAPE, type_vocab_size=1, num_labels=1)
dense = [models.Dense(8, 6), models.Dense(6, 4, False, torch.nn.Identity()), models.Normalize()]
small = SHAPE | {"num_hidden_layers": 1, "num_key_value_heads": 2, "head_dim": 4}
decoder = hf.Qwen3Model(hf.Qwen3Config(**small, attn_implementation="eager"))
vectors = {
    "xlm-roberta": embedded("xlm-roberta", hf.XLMRobertaModel(roberta), "cls"),
    "mpnet-dense": embedded("mpnet-dense", hf.MPNetModel(hf.MPNetConfig(**SHAPE)), "mean", *dense),
    "decoder": embedded("decoder", decoder, "lasttoken"),
}
export(decoder, HERE / "decoder")
reranker = CrossEncoder(str(saved("reranker", hf.XLMRobertaForSequenceClassification(roberta))))
scores = reranker.predict([("cat", text) for text in TEXTS]).tolist()
expected = {"texts": TEXTS, "vectors": vectors, "scores": scores}
(HERE / "expected.json").write_text(json.dumps(expected) + "\n")
