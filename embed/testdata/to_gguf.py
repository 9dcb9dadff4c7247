"""Converts all-MiniLM-L6-v2 for llama-server without PyTorch. usage: to_gguf.py OUT"""

import json
import sys
from pathlib import Path

import gguf
from huggingface_hub import hf_hub_download
from safetensors.numpy import load_file


def fetch(file: str) -> Path:
    return Path(hf_hub_download("sentence-transformers/all-MiniLM-L6-v2", file))


def add_vocabulary(out: gguf.GGUFWriter) -> None:
    ids = json.loads(fetch("tokenizer.json").read_bytes())["model"]["vocab"]
    tokens, types = [], []
    for token in sorted(ids, key=ids.get):
        special = token.startswith("[") and token.endswith("]")
        if not special:  # llama.cpp marks the start of a word, BERT its continuation
            token = token[2:] if token.startswith("##") else "\u2581" + token
        tokens.append(token)
        types.append(int(gguf.TokenType.CONTROL if special else gguf.TokenType.NORMAL))
    out.add_tokenizer_model("bert")
    out.add_token_list(tokens)
    out.add_token_types(types)
    out.add_token_type_count(2)
    out.add_bos_token_id(ids["[CLS]"])
    out.add_sep_token_id(ids["[SEP]"])
    out.add_unk_token_id(ids["[UNK]"])
    out.add_pad_token_id(ids["[PAD]"])


def main(path: str) -> None:
    config = json.loads(fetch("config.json").read_bytes())
    out = gguf.GGUFWriter(path, "bert")
    out.add_block_count(config["num_hidden_layers"])
    out.add_context_length(config["max_position_embeddings"])
    out.add_embedding_length(config["hidden_size"])
    out.add_feed_forward_length(config["intermediate_size"])
    out.add_head_count(config["num_attention_heads"])
    out.add_layer_norm_eps(config["layer_norm_eps"])
    out.add_causal_attention(False)
    out.add_pooling_type(gguf.PoolingType.MEAN)
    add_vocabulary(out)
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.BERT, config["num_hidden_layers"])
    for name, tensor in load_file(fetch("model.safetensors")).items():
        mapped = names.get_name(name, try_suffixes=(".weight", ".bias"))
        if mapped and not name.startswith("pooler."):
            out.add_tensor(mapped, tensor)
    out.write_header_to_file()
    out.write_kv_data_to_file()
    out.write_tensors_to_file()
    out.close()


if __name__ == "__main__":
    main(sys.argv[1])
