package analysis

// jvmLanguage is what Kotlin and Scala share with Java.
var jvmLanguage = derive(generic, func(l *language) {
	l.typeBeforeName = true
	l.reserved = `abstract assert boolean break byte case catch char class const continue default do
		double else enum extends false final finally float for goto if implements import instanceof int
		interface long native new null package private protected public return short static super switch
		synchronized this throw throws transient true try void volatile while`
})

var javaLanguage = derive(jvmLanguage, func(l *language) {
	l.resolved, l.directoryScope, l.typeNamesFile = true, true, true
})
