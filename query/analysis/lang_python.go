package analysis

var pythonLanguage = derive(generic, func(l *language) {
	l.hashComments, l.resolved, l.reflective = true, true, true
	l.keywordArguments, l.advisoryTypes = true, true
	l.explicitReceiver, l.fixedConstructor = true, true
	l.reserved = `False None True and as assert async await break class continue def del elif else
		except finally for from global if import in is lambda nonlocal not or pass raise return try while
		with yield`
})
