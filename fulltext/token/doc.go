// Package token splits source code and prose into lower-case words and stems them.
//
// The text index and the built-in embedding model share it. A change to its output changes stored
// vectors, so it requires retraining the model and a new embed.BuiltinID.
package token
