package uses

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// framework says what a framework does with the code that is registered with it. Each name counts
// only if it is imported from a module that starts with one of modules.
type framework struct {
	modules []string

	entries      map[string]bool // decorators of a function that only the framework then calls
	descriptions map[string]bool // decorators of a function that hand it to nobody
	classes      map[string]bool // decorators of a class that only the framework then constructs
	lifecycle    map[string]bool // methods that it calls on such a class
	injectors    map[string]bool // functions and decorators that have it construct their argument
	lists        map[string]bool // options of its class decorators that list such classes
	container    string          // the object whose methods are injectors or take such options
	component    string          // the decorator that gives a class a template
}

var frameworks = map[graph.LanguageSet][]framework{
	graph.FamilyJavaScript: {{
		modules:   []string{"@angular/core"},
		entries:   words(`HostListener`),
		classes:   words(`Component Directive Pipe Injectable NgModule`),
		injectors: words(`inject`),
		lists:     words(`imports exports declarations providers bootstrap`),
		component: "Component",
		container: "TestBed",
		lifecycle: words(`ngOnInit ngOnChanges ngOnDestroy ngDoCheck ngAfterViewInit
			ngAfterViewChecked ngAfterContentInit ngAfterContentChecked`),
	}, {
		modules: []string{"@nestjs/"},
		entries: words(`Get Post Put Patch Delete Head Options All Sse Cron Interval Timeout OnEvent
			MessagePattern EventPattern SubscribeMessage`),
		descriptions: words(`HttpCode Header Redirect Render Version UseGuards UsePipes UseFilters
			ApiOperation ApiResponse ApiOkResponse ApiCreatedResponse ApiBearerAuth ApiTags 
			ApiUseTags ApiParam ApiQuery ApiBody`),
		classes: words(`Controller Injectable Module Global UseGuards ApiBearerAuth
			ApiTags ApiUseTags`),
		injectors: words(`Inject`),
		lists:     words(`imports exports controllers providers`),
		lifecycle: words(`onModuleInit onModuleDestroy onApplicationBootstrap onApplicationShutdown
			beforeApplicationShutdown`),
	}, {
		modules: []string{"typeorm"},
		entries: words(`BeforeInsert AfterInsert BeforeUpdate AfterUpdate BeforeRemove AfterRemove
			AfterLoad`),
	}},
	graph.FamilyJVM: {{
		modules: []string{"org.springframework."},
		entries: words(`RequestMapping GetMapping PostMapping PutMapping PatchMapping DeleteMapping
			ModelAttribute InitBinder ExceptionHandler Bean Scheduled EventListener`),
		descriptions: words(`ResponseBody ResponseStatus CrossOrigin Primary`),
		classes: words(`Controller RestController Service Component Repository Configuration
			ControllerAdvice RestControllerAdvice RequestMapping`),
		injectors: words(`WebMvcTest Import`),
	}, {
		modules: []string{"jakarta.annotation.", "javax.annotation."},
		entries: words(`PostConstruct PreDestroy`),
	}},
}

var (
	// templateTags are the decorators by which a Django library offers a function to templates.
	templateTags = words(`filter simple_tag inclusion_tag`)
	// baseLifecycles has the methods that a framework calls on the direct subclasses of its classes.
	// A name that ends with * is a prefix.
	baseLifecycles = map[outside]hookSet{
		{"ActiveRecord", "Migration"}: words(`up down change`),
		{"django", "BaseCommand"}:     words(`handle add_arguments`),
		{"django", "AppConfig"}:       words(`ready`),
		{"django", "Form"}:            words(`clean_*`),
		{"django", "ModelForm"}:       words(`clean_*`),
	}
	// callbackTakers call a function that is one of their arguments, and give it to no other code.
	callbackTakers = map[string]map[string]bool{
		"django": words(`RunPython`),
		"slices": words(`SortFunc SortStableFunc SortedFunc IndexFunc ContainsFunc DeleteFunc
			CompactFunc EqualFunc MinFunc MaxFunc`),
		"strings": words(`Map FieldsFunc IndexFunc ContainsFunc TrimFunc TrimLeftFunc
			TrimRightFunc`),
		"sort":          words(`Slice SliceStable Search`),
		"path/filepath": words(`Walk WalkDir`),
	}
)

// outside is a symbol of a library.
type outside struct{ library, name string }

// outsideOf returns what the key of a foreign symbol stands for. The library is a Go package of the
// standard library, or the first part of a Python module's name.
func outsideOf(key string) outside {
	s, err := graph.ParseSymbol(key)
	if err != nil || len(s.Descriptors) < 2 {
		return outside{}
	}
	library := s.Descriptors[0].Name
	if s.Manager == graph.ManagerPython {
		library, _, _ = strings.Cut(library, ".")
	}
	return outside{library, s.Name()}
}
