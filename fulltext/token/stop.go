package token

// IsStop reports whether a lower-case word is too common in English to search for.
func IsStop(word []byte) bool {
	switch string(word) {
	case "a", "an", "and", "are", "as", "at", "be", "been", "but", "by", "can", "do", "does", "for",
		"from", "given", "has", "have", "how", "i", "if", "in", "into", "is", "it", "its", "of", "on",
		"or", "s", "should", "so", "that", "the", "their", "them", "then", "there", "these", "they",
		"this", "to", "was", "we", "were", "what", "when", "where", "whether", "which", "will", "with":
		return true
	}
	return false
}
