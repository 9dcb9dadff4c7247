package uses

import "github.com/codegraphdb/codegraph/graph"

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
		lifecycle: words(`ngOnInit ngOnChanges ngOnDestroy ngDoCheck ngAfterViewInit
			ngAfterViewChecked ngAfterContentInit ngAfterContentChecked`),
	}, {
		modules: []string{"@nestjs/"},
		entries: words(`Get Post Put Patch Delete Head Options All Sse Cron Interval Timeout OnEvent
			MessagePattern EventPattern SubscribeMessage`),
		descriptions: words(`HttpCode Header Redirect Render Version UsePipes UseFilters ApiOperation
			ApiResponse ApiOkResponse ApiCreatedResponse ApiBearerAuth ApiTags ApiUseTags ApiParam
			ApiQuery ApiBody`),
		classes:   words(`Controller Injectable Module Global ApiBearerAuth ApiTags ApiUseTags`),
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
	baseLifecycles = map[string]map[string]bool{"ActiveRecord::Migration": words(`up down change`)}
)
