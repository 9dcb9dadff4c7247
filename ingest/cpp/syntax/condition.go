package syntax

// reference is what compilers define on the platform that conditions are judged for. What nobody
// defines is not defined.
var reference = map[string]int64{"__GNUC__": 4, "__GNUC_MINOR__": 2, "__clang__": 1,
	"__clang_major__": 14, "__STDC__": 1, "__STDC_VERSION__": 201710, "__STDC_HOSTED__": 1,
	"__linux__": 1, "__linux": 1, "linux": 1, "__unix__": 1, "__unix": 1, "unix": 1,
	"__gnu_linux__": 1, "__x86_64__": 1, "__x86_64": 1, "__amd64__": 1, "__LP64__": 1, "_LP64": 1,
	"__SIZEOF_INT128__": 16, "__SIZEOF_POINTER__": 8, "__SIZEOF_LONG__": 8, "__CHAR_BIT__": 8,
	"__SSE2__": 1, "__SSE__": 1, "__ELF__": 1, "__BYTE_ORDER__": 1234,
	"__ORDER_LITTLE_ENDIAN__": 1234, "__ORDER_BIG_ENDIAN__": 4321, "__COUNTER__": 0,
	"__GLIBC__": 2, "__GLIBC_MINOR__": 36, "INT_MAX": 1<<31 - 1, "UINT_MAX": 1<<32 - 1,
	"LONG_MAX": 1<<63 - 1, "SIZE_MAX": 1<<63 - 1, "UCHAR_MAX": 255, "CHAR_BIT": 8,
	"ULONG_MAX": 1<<63 - 1, "UINTPTR_MAX": 1<<63 - 1, "LLONG_MAX": 1<<63 - 1, "USHRT_MAX": 1<<16 - 1,
	"__LITTLE_ENDIAN__": 1, "__SIZEOF_INT__": 4, "__SIZEOF_SIZE_T__": 8, "__has_attribute": 1,
	"__has_builtin": 1, "__has_include": 1, "__has_feature": 1,
	"__cpp_exceptions": 199711, "__EXCEPTIONS": 1, "__cpp_rtti": 199711, "__GXX_RTTI": 1}

const standard = 201703 // the value of __cplusplus

// condition evaluates the condition of an #if.
type condition struct {
	l       *lexer
	t       []token
	defined func(name string) (int64, bool)
	cpp     bool
	guess   bool // the value depends on more than literals and the language
	depth   int
}

// evaluate returns whether a condition holds, and whether that is so on every platform.
func (c *condition) evaluate() (holds, always bool) {
	v := c.ternary()
	return v != 0, !c.guess
}

func (c *condition) op() op {
	if len(c.t) == 0 {
		return none
	}
	return c.t[0].op
}

func (c *condition) take(o op) bool {
	if len(c.t) == 0 || c.t[0].form != punct || c.t[0].op != o {
		return false
	}
	c.t = c.t[1:]
	return true
}

func (c *condition) ternary() int64 {
	v := c.binary(1)
	if !c.take('?') {
		return v
	}
	a := c.ternary()
	c.take(':')
	b := c.ternary()
	if v != 0 {
		return a
	}
	return b
}

func (c *condition) binary(level int) int64 {
	v := c.unary()
	for {
		prec := precedence(c.op())
		if len(c.t) == 0 || c.t[0].form != punct || prec == 0 || prec < level {
			return v
		}
		sign := c.l.text(c.t[0])
		c.t = c.t[1:]
		if sign == ">" && c.take('>') {
			sign, prec = ">>", precedence(opShift)
		}
		v = calculate(sign, v, c.binary(prec+1))
	}
}

func truth(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

func calculate(sign string, a, b int64) int64 {
	switch sign {
	case "||":
		return truth(a != 0 || b != 0)
	case "&&":
		return truth(a != 0 && b != 0)
	case "==":
		return truth(a == b)
	case "!=":
		return truth(a != b)
	case "<":
		return truth(a < b)
	case "<=":
		return truth(a <= b)
	case ">":
		return truth(a > b)
	case ">=":
		return truth(a >= b)
	case "+":
		return a + b
	case "-":
		return a - b
	case "*":
		return a * b
	case "|":
		return a | b
	case "&":
		return a & b
	case "^":
		return a ^ b
	case "<<":
		return a << (uint64(b) & 63)
	case ">>":
		return a >> (uint64(b) & 63)
	case "/", "%":
		if b == 0 {
			return 0
		}
		if sign == "/" {
			return a / b
		}
		return a % b
	}
	return 0
}

func (c *condition) unary() int64 {
	const deepest = 100
	if len(c.t) == 0 || c.depth > deepest {
		c.t = nil
		return 0
	}
	c.depth++
	defer func() { c.depth-- }()
	t := c.t[0]
	c.t = c.t[1:]
	switch {
	case t.form == number || t.form == char:
		return c.l.value(t)
	case t.form == word:
		return c.name(c.l.text(t))
	case t.op == '!':
		return truth(c.unary() == 0)
	case t.op == '-':
		return -c.unary()
	case t.op == '~':
		return ^c.unary()
	case t.op == '+':
		return c.unary()
	case t.op == '(':
		v := c.ternary()
		for len(c.t) > 0 && !c.take(')') {
			c.t = c.t[1:]
		}
		return v
	}
	return 0
}

// name evaluates a macro, or defined(X).
func (c *condition) name(name string) int64 {
	if name == "defined" {
		parens := c.take('(')
		if len(c.t) == 0 {
			return 0
		}
		_, ok := c.lookUp(c.l.text(c.t[0]))
		c.t = c.t[1:]
		if parens {
			c.take(')')
		}
		return truth(ok)
	}
	v, _ := c.lookUp(name)
	if !c.take('(') {
		return v
	}
	c.guess = true // a macro with arguments: __has_include(...)
	for depth := 1; len(c.t) > 0 && depth > 0; c.t = c.t[1:] {
		switch c.t[0].op {
		case '(':
			depth++
		case ')':
			depth--
		}
	}
	return truth(name == "__has_attribute" || name == "__has_builtin")
}

func (c *condition) lookUp(name string) (int64, bool) {
	if name == "__cplusplus" {
		return standard * truth(c.cpp), c.cpp
	}
	if name == "true" {
		return 1, true
	}
	c.guess = c.guess || name != "false"
	if v, ok := c.defined(name); ok {
		return v, true
	}
	v, ok := reference[name]
	return v, ok
}
