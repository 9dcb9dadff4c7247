package uses

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// delimiters enclose a comment or an expression. Without close it ends with its line.
type delimiters struct{ open, close string }

// dialect is what the record needs to know of a language.
type dialect struct {
	comments     []delimiters
	tripleQuotes bool
	backticks    bool
	characters   bool // 'a' is no string
	multiline    bool // any string may span lines
	regex        bool
	symbols      bool
	heredocs     string
	attributes   string   // what starts a decorator or annotation
	onlyWith     []string // if set, a file without one of these has no use for tokens

	strings      stringRule
	quotedTypes  bool // the resolver follows type names in strings
	classValues  bool // the bare name of a class is a value
	indexByName  bool // x["a"] is x.a
	implicitSelf bool // reflection needs no receiver
	structural   bool // a type satisfies an interface by having its members
	tableModules bool // a module is a table, and uses of it have no edges
	variableCall bool // $x->$name() calls a computed name

	hooks        map[string]bool // methods that the runtime or standard library calls by name
	hookPrefixes []string
	hookWords    map[string]bool // modifiers that make any function one
	registries   map[string]bool // methods that run for each subclass
}

// stringRule says which strings can name a symbol.
type stringRule uint8

const (
	anyString      stringRule = iota
	exportedString            // only a capitalized name
	lookedUpString            // only in an attribute or an argument of a symbolLookup
)

var (
	cComments    = []delimiters{{"//", ""}, {"/*", "*/"}}
	hashComments = []delimiters{{"#", ""}}
	words        = lang.WordSet

	jvm = &dialect{comments: cComments, tripleQuotes: true, characters: true, attributes: "@",
		hooks: words(`toString equals hashCode finalize clone readObject writeObject readResolve
			writeReplace readObjectNoData unapply unapplySeq`), hookWords: words(`operator implicit`)}
	script = &dialect{comments: cComments, backticks: true, regex: true, attributes: "@",
		classValues: true, indexByName: true, structural: true,
		hooks: words(`toString toJSON valueOf then`), hookPrefixes: []string{"["}}
	cFamily = &dialect{comments: cComments, characters: true, strings: lookedUpString,
		onlyWith:     []string{"dlsym", "GetProcAddress", "invokeMethod", "constructor", "alias"},
		hookPrefixes: []string{"~", "operator"}, hookWords: words(`constructor destructor`)}
)

var dialects = map[string]*dialect{
	"go": {comments: cComments, backticks: true, characters: true, strings: exportedString,
		hooks:        words(`String GoString Error Format Unwrap Is As Scan Value LogValue`),
		hookPrefixes: []string{"Marshal", "Unmarshal", "Gob"}},
	"python": {comments: hashComments, tripleQuotes: true, attributes: "@", quotedTypes: true,
		classValues: true, structural: true, hookPrefixes: []string{"__"},
		registries: words(`__init_subclass__`)},
	"javascript": script, "typescript": script, "tsx": script,
	"java": jvm, "kotlin": jvm, "scala": jvm,
	"c": cFamily, "cpp": cFamily,
	"csharp": {comments: cComments, tripleQuotes: true, characters: true, attributes: "[",
		hooks: words(`ToString Equals GetHashCode Dispose DisposeAsync GetEnumerator GetAwaiter
			Deconstruct`), hookWords: words(`operator`)},
	"swift": {comments: cComments, tripleQuotes: true, characters: true, attributes: "@",
		hooks: words(`deinit callAsFunction subscript`)},
	"rust": {comments: cComments, characters: true, multiline: true, attributes: "#[",
		strings: lookedUpString},
	"ruby": {comments: []delimiters{{"#", ""}, {"=begin", "\n=end"}}, regex: true, symbols: true,
		heredocs: "<<", classValues: true, implicitSelf: true,
		hooks: words(`to_s to_str to_a to_ary to_h to_hash to_i to_proc to_json as_json to_param inspect
			each hash eql? coerce method_missing respond_to_missing? const_missing inherited included
			extended prepended initialize_copy`),
		hookPrefixes: []string{"=", "<", ">", "[", "+", "-", "*", "/", "%", "!", "&", "|"},
		registries:   words(`inherited included`)},
	"php": {comments: []delimiters{{"//", ""}, {"#", ""}, {"/*", "*/"}, {"?>", "<?"}},
		multiline: true, heredocs: "<<<", attributes: "#[", variableCall: true,
		hookPrefixes: []string{"__"}},
	"lua": {comments: []delimiters{{"--[[", "]]"}, {"--", ""}}, classValues: true, indexByName: true,
		tableModules: true, hookPrefixes: []string{"__"}},
	"bash": {comments: hashComments, heredocs: "<<"},
}

// Functions, by their last name.
var (
	// reflectors reach members of their first argument by a name that is the second, or all members.
	reflectors = words(`getattr getmembers getattr_static vars dir rawget call_user_func
		call_user_func_array get_class_methods ReflectionClass ReflectionMethod`)
	// objectReflectors are the same as methods of JavaScript's Object and Reflect.
	objectReflectors = words(`get keys values entries getOwnPropertyNames ownKeys`)
	// memberReflectors reach members of their receiver by a name that is the first argument, or all.
	memberReflectors = words(`send public_send __send__ __getattribute__ getMethod getMethods
		getDeclaredMethod getDeclaredMethods GetMethod GetMethods InvokeMember MethodByName`)
	// scopeReflectors reach the top level of their file.
	scopeReflectors = words(`globals eval exec`)
	// symbolLookups take the name of a function in a language that has no other reflection.
	symbolLookups = words(`dlsym GetProcAddress invokeMethod alias`)
	// inspectors call nothing of a class or an instance that they get, apart from hooks.
	inspectors = words(`isinstance issubclass super cast type id len repr str print hasattr setattr
		raises assertRaises assertIsInstance is_a kind_of instance_of raise rescue except catch
		getLogger TypeVar ForeignKey OneToOneField ManyToManyField append add push log expect
		assertEqual assertEquals assertThat toBeInstanceOf toThrow if while switch return
		getattr object reload mock spy spyOn`)
	// loaders take the name of a module or a text for people.
	loaders = words(`require require_relative import describe context it test _ gettext gettext_lazy
		print println Println log debug info warn warning error Run`)
	// namespaces are mappings from names to symbols.
	namespaces = words(`globals locals vars __dict__`)
	// selves stand for the instance or class of a method.
	selves = words(`self this cls $this static`)
)

// inertDecorators change or describe a definition, but hand it to nobody who calls it.
var inertDecorators = words(`property cached_property setter getter deleter staticmethod classmethod
	abstractmethod abstractproperty overload override final wraps cache lru_cache contextmanager
	asynccontextmanager dataclass total_ordering runtime_checkable unique deprecated atomic
	login_required permission_required csrf_exempt require_POST require_GET require_http_methods
	never_cache patch object dict parametrize skip skipif skipIf skipUnless xfail asyncio django_db
	override_settings
	Override Deprecated SuppressWarnings SafeVarargs FunctionalInterface Nullable NonNull Nonnull
	NotNull CheckReturnValue CanIgnoreReturnValue VisibleForTesting Transactional Cacheable Test
	ParameterizedTest DisplayName Disabled Ignore Throws JvmStatic JvmOverloads Suppress tailrec
	interface Obsolete Fact Theory discardableResult available MainActor inlinable
	inline must_use allow warn deny expect cfg cfg_attr doc derive repr test cold track_caller
	non_exhaustive`)

// plainBases are outside bases that call no method which has no other sign of it.
var plainBases = words(`object Object ABC Exception Error RuntimeException Throwable StandardError
	RuntimeError ValueError TypeError KeyError Serializable Cloneable NamedTuple TypedDict Struct`)

// fileExtensions end a dotted name that is a file or a host.
var fileExtensions = words(`html htm js mjs cjs ts tsx jsx json css scss py rb php java go txt md
	xml yml yaml toml csv png jpg jpeg gif svg ico sh sql lock com org net io`)

// templateExtensions has the families that each kind of template can reach.
var templateExtensions = func() map[string]graph.LanguageSet {
	out := map[string]graph.LanguageSet{}
	for families, extensions := range map[graph.LanguageSet]string{
		graph.AllFamilies: `.html .htm .xhtml .tmpl .tpl .template .txt .jinja .jinja2 .j2 .mustache .hbs
			.handlebars .liquid`,
		graph.FamilyGo:         `.gohtml .gotmpl`,
		graph.FamilyPython:     `.mako .djhtml`,
		graph.FamilyJavaScript: `.vue .svelte .ejs .njk .pug .jade`,
		graph.FamilyJVM:        `.jsp .jspx .ftl .ftlh .vm .peb .fxml`,
		graph.FamilyRuby:       `.erb .haml .slim .jbuilder .builder`,
		graph.FamilyPHP:        `.twig .blade.php .phtml`,
		graph.FamilyOther:      `.cshtml .razor .xaml`,
	} {
		for extension := range words(extensions) {
			out[extension] = families
		}
	}
	return out
}()

var (
	configExtensions = words(`.json .jsonc .json5 .yaml .yml .toml .ini .cfg .conf .config .properties
		.xml .env .neon .tf .service .plist .gradle .factories .imports .ru`)
	configNames = words(`Procfile Dockerfile Containerfile Makefile MANIFEST.MF`)
	// toolFiles configure a build. Their plain words are not names of the project's code.
	toolFiles = words(`package.json composer.json pom.xml Cargo.toml pyproject.toml Makefile
		Dockerfile Containerfile`)
	// dataFiles and the files in dataDirectories name no code.
	dataFiles = words(`package-lock.json npm-shrinkwrap.json pnpm-lock.yaml tsconfig.json
		jsconfig.json messages.properties compile_commands.json .codegraph-policy.yaml`)
	dataDirectories = words(`locale locales i18n translations testdata __snapshots__`)
)
