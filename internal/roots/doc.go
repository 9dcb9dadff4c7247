// Package roots confines paths to configured directories.
package roots
