// Command train prepares the input of train.py, which trains the built-in embedding model. It uses
// the product's own extractor and tokenizer, so training and inference see the same features.
//
//	train pairs PACKAGE_DIR OUT.json
//	train features WORK_DIR PAIRS.json...
//
// Run both steps and the training with make train-embed.
package main

import (
	"fmt"
	"os"
)

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) == 3 && args[0] == "pairs":
		err = writePairs(args[1], args[2])
	case len(args) >= 3 && args[0] == "features":
		err = writeFeatures(args[1], args[2:])
	default:
		fmt.Fprintln(os.Stderr, "usage: train pairs DIR OUT | train features WORK_DIR PAIRS...")
		os.Exit(2)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "train:", err)
		os.Exit(1)
	}
}
