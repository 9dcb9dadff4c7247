# `make` alone lists the targets. They call go through scripts/go.sh, so that every package is
# compiled once and all targets find it in the build cache.

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help

VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)
GO      := scripts/go.sh
BUF     := bin/tools/node_modules/.bin/buf
CONSOLE_PACKAGES := gateway/console/node_modules/.package-lock.json
TEST_TIMEOUT ?= 20m
NODES   ?= 3
REPO    ?= .
INPUTS  ?= .inputs

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: build
build: ## build bin/codegraphd and bin/cgctl; TAGS=full includes all languages
	TAGS='$(TAGS)' scripts/build.sh bin '$(VERSION)'

.PHONY: dist
dist: ## build static Linux archives and checksums into dist/: ARCHS='amd64 arm64'
	@TAGS='$(TAGS)' scripts/dist.sh '$(VERSION)' $(ARCHS)

.PHONY: image
image: ## assemble the node and worker images into dist/, without a container engine
	@TAGS='$(TAGS)' scripts/dist.sh '$(VERSION)'
	@scripts/image.sh '$(VERSION)'

.PHONY: manifest
manifest: ## render deploy/statefulset/codegraph.yaml from the chart
	text=$$(scripts/manifest.sh) && echo "$$text" >deploy/statefulset/codegraph.yaml

.PHONY: quickstart
quickstart: ## start three nodes, ingest this repository (or REPO=path) and run six queries
	@NODES='$(NODES)' scripts/quickstart.sh '$(REPO)'

.PHONY: quickstart-down
quickstart-down: ## stop the quickstart cluster
	bin/cgctl dev down

# These are regular expressions, in which make must not expand a $.
override RUN    := $(value RUN)
override SKIP   := $(value SKIP)
override WITHIN := $(value WITHIN)
override EXCEPT := $(value EXCEPT)
export RUN SKIP WITHIN EXCEPT
RUN_TESTS = CODEGRAPH_BIN='$(CURDIR)/bin' TEST_TIMEOUT='$(TEST_TIMEOUT)' scripts/test.sh

.PHONY: test
test: build ## run all but the long cluster tests (TEST=./graph for one package)
	@$(RUN_TESTS) quick $(TEST)

.PHONY: test-integration
test-integration: build ## run the long cluster tests and the manual's examples: TEST=./node RUN=Split
	@$(RUN_TESTS) integration $(TEST)

.PHONY: test-drift
test-drift: ## compare incremental with clean ingests over generated edits
	@$(RUN_TESTS) drift

.PHONY: test-changed
test-changed: ## test what differs from BASE=commit: packages, their importers and CI slices
	@scripts/test-changed.sh '$(BASE)'

.PHONY: test-install
test-install: ## go install HEAD from a local git URL and run the manual's examples with it
	@scripts/test-install.sh

.PHONY: test-full
test-full: ## test the languages that only the tag full has (compiles four more grammars)
	$(GO) test -tags full ./ingest/tables
	$(GO) test -tags full -run 'Golden|Language' ./ingest

.PHONY: test-simd
test-simd: ## test the vector kernels of this CPU, without assembly, and on arm64 under qemu-user
	@scripts/test-simd.sh

.PHONY: test-simd-bochs
test-simd-bochs: ## test the AVX-512 kernels on an emulated CPU (Debian, takes minutes)
	@scripts/test-avx512.sh

.PHONY: e2e-rebalance
e2e-rebalance: build ## grow, damage and shrink a real cluster under load (also in test-integration)
	CODEGRAPH_BIN='$(CURDIR)/bin' $(GO) test -count=1 -v -run '^TestRebalance$$' ./e2e

.PHONY: e2e-backup
e2e-backup: build ## back up to a directory and a real S3 server under faults, restore, recover
	CODEGRAPH_BIN='$(CURDIR)/bin' scripts/with-s3.sh $(GO) test -tags s3server -count=1 \
		-run 'S3$$|^Test(Backup|OfflineRecover)' ./backup/store ./e2e

.PHONY: e2e-upgrade
e2e-upgrade: build ## roll from the previous release and back under load, and reject bad releases
	CODEGRAPH_PREVIOUS=$$(scripts/previous-release.sh) $(GO) test -tags compat,e2e -count=1 -v \
		-timeout 30m -run '^TestE2E' ./compat

.PHONY: e2e-aged
e2e-aged: build ## age a cluster, and compare every read with a fresh one; SHORT=1 on one node
	CODEGRAPH_PREVIOUS=$$(scripts/previous-release.sh) $(GO) test -tags compat,aged -count=1 -v \
		-timeout 20m $(if $(SHORT),-short) -run '^TestAged' ./compat

.PHONY: e2e-k8s
e2e-k8s: build image ## run the chart and the manifest on a real control plane (needs root)
	@scripts/e2e-k8s.sh '$(VERSION)'

.PHONY: test-deploy
test-deploy: build ## check the chart, alerts, dashboards, Compose, Terraform and workflows
	@scripts/test-deploy.sh

.PHONY: e2e-security
e2e-security: build ## check isolation, rotation and revocation on real clusters, and a planted leak
	$(GO) build -tags chaosbug -o bin/chaosbug/ ./cmd/codegraphd
	CODEGRAPH_BIN='$(CURDIR)/bin' $(GO) test -tags plantedleak -count=1 -v -run '^TestSecurity' ./e2e

.PHONY: e2e-gateway
e2e-gateway: build $(CONSOLE_PACKAGES) ## test HTTP, MCP and the console with real clients and Chromium
	@scripts/e2e-gateway.sh '$(ONLY)'

.PHONY: compat
compat: build tools ## check data, clients and APIs of the releases against this tree; SHORT=1 on single nodes
	scripts/compat.sh $(if $(SHORT),-short -skip ^TestMixed -parallel 4)

.PHONY: race
race: ## race detector over the packages without cgo; SHORT=1 for the concurrent ones, briefly
	@scripts/test.sh race $(TEST)

.PHONY: fuzz
fuzz: ## run each fuzz target: FUZZTIME=30s ONLY=ingest (their seeds run in make test)
	@scripts/fuzz.sh '$(or $(FUZZTIME),30s)' '$(ONLY)'

.PHONY: lint
lint: tools ## gofmt, go vet, the house rules, buf lint
	scripts/gofmt.sh
	$(GO) vet ./...
	$(GO) test ./internal/lint
	$(BUF) lint

.PHONY: lint-new
lint-new: ## golangci-lint and mypy --strict on files added since the first release: ONLY=dir
	@scripts/lint-new.sh $(ONLY)

.PHONY: generate
generate: tools ## regenerate protobuf code, the schema and reference pages, THIRD_PARTY_NOTICES
	$(BUF) generate
	$(BUF) generate --template buf.gen.vt.yaml --path api/codegraph/write --path api/codegraph/query \
		--path api/codegraph/peer/v1/raft.proto --exclude-path api/codegraph/query/v1/analysis.proto
	go generate ./...
	$(GO) run ./internal/schemadoc -out docs/SCHEMA.md
	$(GO) run ./internal/stdapi -out ingest/golang/std.gz
	@$(MAKE) --no-print-directory notices reference

$(CONSOLE_PACKAGES): gateway/console/package-lock.json
	npm ci --prefix gateway/console --ignore-scripts --no-audit --no-fund --loglevel=error

.PHONY: console
console: $(CONSOLE_PACKAGES) ## bundle the web console into gateway/console/dist (needs Node.js)
	npm run --silent --prefix gateway/console build

.PHONY: lint-console
lint-console: $(CONSOLE_PACKAGES) ## type-check the console, and check that its bundle is current
	npm run --silent --prefix gateway/console check

.PHONY: reference
reference: build ## regenerate the command, settings and metrics pages in docs/reference
	$(GO) run ./internal/refdoc

# Not part of generate, because what it writes differs between releases of the JDK.
.PHONY: jdk-api
jdk-api: ## regenerate the index of Java's class library (needs JDK 25 or later)
	java internal/jdkapi/JdkApi.java ingest/java/jdk.gz

.PHONY: notices
notices: ## write THIRD_PARTY_NOTICES from what is linked
	$(GO) run ./internal/notices -out THIRD_PARTY_NOTICES ./cmd/codegraphd ./cmd/cgctl

.PHONY: bench
bench: build ## measure an ingest of REPO into NODES nodes, with and without TLS
	@$(GO) run ./bench ingest -nodes '$(NODES)' '$(REPO)'

.PHONY: bench-ingest
bench-ingest: build ## compare ingest of kubernetes, or REPO=dir, with another code graph: ORACLE=dir
	@INPUTS='$(INPUTS)' scripts/peers.sh >&2
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh kubernetes >&2; fi
	@$(GO) run ./bench compare -nodes '$(NODES)' -peers '$(INPUTS)/peers' $(if $(ORACLE),-oracle '$(ORACLE)', \
		'$(if $(filter-out .,$(REPO)),$(REPO),$(INPUTS)/kubernetes)')

.PHONY: bench-kernel
bench-kernel: build ## Debian's Linux kernel into one node, within 6 GiB for both processes
	@INPUTS='$(INPUTS)' scripts/inputs.sh linux >&2
	@$(GO) run ./bench ingest -nodes 1 -mode insecure -bar-lines 0 -bar-memory-mb 6144 '$(INPUTS)/linux'

.PHONY: bench-inputs
bench-inputs: build ## measure ingests of all sample sources, with and without TLS
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh >&2; fi
	@$(GO) run ./bench ingest -nodes '$(NODES)' -inputs '$(INPUTS)' $(filter-out .,$(REPO))

.PHONY: bench-idle
bench-idle: build ## measure the CPU use of three idle nodes, with 16 and 64 shards
	@$(GO) run ./bench idle -nodes '$(NODES)'

.PHONY: bench-raftlog
bench-raftlog: ## stores of Raft logs side by side (GROUPS=1,16,64 WRITERS=128 SIZE=1024 DURATION=9s)
	@$(GO) run ./bench raftlog $(if $(GROUPS),-groups '$(GROUPS)') $(if $(WRITERS),-writers '$(WRITERS)') \
		$(if $(SIZE),-size '$(SIZE)') $(if $(DURATION),-duration '$(DURATION)')

.PHONY: bench-vector
bench-vector: ## vector search beside hnswlib and Faiss at equal recall: SETS=code,million ROWS=n EFC=100 PREPARE=1
	@INPUTS='$(INPUTS)' scripts/vector-peers.sh >&2
	@$(GO) run ./bench/vectors -python '$(INPUTS)/peers/vector/bin/python' -out '$(INPUTS)/vector' \
		-sets '$(or $(SETS),code)' -rows '$(or $(ROWS),0)' -efc '$(or $(EFC),100)' $(if $(PREPARE),-prepare)

.PHONY: bench-etcd
bench-etcd: build ## compare writes and strong reads with etcd
	@$(GO) run ./bench etcd

.PHONY: bench-query
bench-query: build ## compare call graph queries with PostgreSQL, Kuzu and Neo4j: ONLY=analytical REPO=dir NODES=6 SHARDS=9 MEMORY=4GiB AUTH=1
	@INPUTS='$(INPUTS)' scripts/peers.sh kuzu neo4j $(if $(filter analytical,$(ONLY)),,postgres) >&2
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh kubernetes >&2; fi
	@$(GO) run ./bench query -nodes '$(NODES)' -peers '$(INPUTS)/peers' -only '$(ONLY)' $(if $(MEMORY),-memory '$(MEMORY)') \
		$(if $(AUTH),-auth) $(if $(SHARDS),-shards '$(SHARDS)') $(or $(filter-out .,$(REPO)),'$(INPUTS)/kubernetes')

.PHONY: tck-kit
tck-kit:
	@[[ -d '$(or $(TCK),../shared/tck)/features' ]] || { echo "openCypher TCK not found: clone" \
		"https://github.com/opencypher/openCypher and set TCK to its tck directory" >&2; exit 1; }

.PHONY: tck-check
tck-check: tck-kit ## parse and check every query of the openCypher TCK without running it: TCK=dir
	@TCK='$(abspath $(or $(TCK),../shared/tck))' $(GO) test -count=1 -run 'TestFeatures$$' -v ./query/check

GRADED = reference,engine,cluster

.PHONY: tck
tck: tck-kit build ## run the openCypher TCK in memory and on nodes: TCK=dir DB=engine SHARDS=8 ONLY=Match3 SHOW=50
	@$(GO) run ./internal/tck -dir '$(or $(TCK),../shared/tck)' -db '$(or $(DB),$(GRADED))' \
		-nodes '$(NODES)' -shards '$(or $(SHARDS),8)' -only '$(ONLY)' -show '$(or $(SHOW),20)'

.PHONY: questions
questions: build ## ingest real sources and check queries with known results (bench/testdata)
	@INPUTS='$(INPUTS)' scripts/inputs.sh >&2
	INPUTS='$(abspath $(INPUTS))' NODES='$(NODES)' $(GO) test -tags inputs -count=1 -timeout 60m \
		-run 'TestQuestions$(if $(QUESTION),/$(QUESTION))' -v ./bench

.PHONY: eval-resolve
eval-resolve: ## compare resolved references with compilers: LANG_=go REPO=dir SHOW=calls (needs registries)
	@REPO='$(REPO)' LANG_='$(LANG_)' SHOW='$(SHOW)' scripts/eval-resolve.sh

.PHONY: eval-cypher
eval-cypher: ## compare Cypher results with embedded Neo4j 5: QUERIES=10000 SEED=1 RECORD=1 (needs a JDK and Maven)
	@INPUTS='$(INPUTS)' scripts/eval-cypher.sh -queries '$(or $(QUERIES),10000)' -seed '$(or $(SEED),1)' \
		$(if $(RECORD),-record)

.PHONY: eval-analysis
eval-analysis: build ## judge dead code, API diffs, renames and test selection: REPO=dir ONLY=rename-go SEED=1
	@REPO='$(REPO)' ONLY='$(ONLY)' SEED='$(SEED)' scripts/eval-analysis.sh

.PHONY: eval-search
eval-search: ## MRR@10 of text, vector and hybrid search: REPO=dir MODEL=spec TUNE=1 SEARCH_EVAL=dir
	@REPO='$(filter-out .,$(REPO))' MODEL='$(MODEL)' TUNE='$(TUNE)' \
		scripts/eval-search.sh '$(or $(SEARCH_EVAL),../shared/search-eval)'

.PHONY: train-embed
train-embed: ## retrain the built-in embedding model (needs python3, npm, mvn, cargo and huggingface.co)
	@scripts/train-embed.sh '$(or $(SEARCH_EVAL),../shared/search-eval)'

.PHONY: test-embed-server
test-embed-server: build ## test embeddings against a real llama-server and the Model2Vec library
	CODEGRAPH_BIN='$(CURDIR)/bin' scripts/with-embed-server.sh \
		$(GO) test -tags embedserver -count=1 -run TestReal -v ./embed ./cmd/cgctl

.PHONY: bench-watch
bench-watch: build ## from a save to a strong read that sees it, in Kubernetes or in REPO=dir
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh kubernetes >&2; fi
	@$(GO) run ./bench watch -nodes '$(NODES)' -inputs '$(INPUTS)' $(filter-out .,$(REPO))

.PHONY: bench-backup
bench-backup: build ## time backups to a local S3 server and a restore, for Kubernetes or REPO=dir
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh kubernetes >&2; fi
	@scripts/with-s3.sh $(GO) run ./bench backup -nodes '$(NODES)' -inputs '$(INPUTS)' $(filter-out .,$(REPO))

.PHONY: bench-rebalance
bench-rebalance: build ## measure reads during moves and writes during a split: REPO=dir
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh kubernetes >&2; fi
	@$(GO) run ./bench rebalance -inputs '$(INPUTS)' $(filter-out .,$(REPO))

.PHONY: bench-split
bench-split: build ## measure how long writes wait while a shard of 1 GB splits: MB=n
	@$(GO) run ./bench split $(if $(MB),-mb '$(MB)')

.PHONY: bench-writes
bench-writes: build ## time each kind of write at n and 10n rows: ROWS=n ONLY=regexp
	@$(GO) run ./bench writes -only '$(ONLY)' $(if $(ROWS),-rows '$(ROWS)')

.PHONY: bench-budget
bench-budget: build ## measure how a query over its memory budget affects other clients: REPO=dir
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh kubernetes >&2; fi
	@$(GO) run ./bench budget -nodes '$(NODES)' -inputs '$(INPUTS)' $(filter-out .,$(REPO))

.PHONY: bench-search
bench-search: build ## measure text, semantic and hybrid search in Kubernetes or in REPO=dir
	@if [[ '$(REPO)' == . ]]; then INPUTS='$(INPUTS)' scripts/inputs.sh kubernetes >&2; fi
	@$(GO) run ./bench search -nodes '$(NODES)' -inputs '$(INPUTS)' $(filter-out .,$(REPO))

.PHONY: bench-gateway
bench-gateway: build ## compare HTTP with gRPC latency, and the explore tool with another code graph's
	@INPUTS='$(INPUTS)' scripts/peers.sh >&2
	@INPUTS='$(INPUTS)' scripts/inputs.sh django rxjs >&2
	@$(GO) run ./bench gateway -inputs '$(INPUTS)' -raft "$$(go list -m -f '{{.Dir}}' github.com/hashicorp/raft)"

.PHONY: drift
drift: ## compare incremental with clean ingests over a history: MODULES=go:NAME REPO=dir; resumes
	@$(GO) run ./bench drift -repo '$(REPO)' $(MODULES)

.PHONY: chaos-disk
chaos-disk: build ## fill real file systems under three nodes (needs root and loop mounts)
	@CODEGRAPH_BIN='$(CURDIR)/bin' scripts/chaos-disk.sh

.PHONY: chaos-sim
chaos-sim: ## seeded simulations of whole clusters on virtual time: SEEDS=500 FROM=1
	@scripts/chaos-sim.sh '$(or $(SEEDS),500)' '$(or $(FROM),1)'

.PHONY: chaos-cell
chaos-cell: build ## cells on real nodes: CELL=W7/kill,W2/rot SEED=1 TIME=45s RECORD=1 (needs root)
	@scripts/chaos.sh cell '$(or $(CELL),W7/kill)'

.PHONY: chaos-ci
chaos-ci: build ## four cells, others with each commit: PARALLEL=n; within 15 minutes (needs root)
	@scripts/chaos.sh ci

.PHONY: chaos-nightly
chaos-nightly: build ## cells into chaos/RESULTS.md: PARALLEL=n PART=3/12 (needs root); resumes
	@scripts/chaos.sh nightly '$(or $(PART),1/1)'

.PHONY: chaos-mutants
chaos-mutants: build ## planted bugs, each found by its cell: BUGS=a,b SEEDS=3 PARALLEL=n (needs root); resumes
	@scripts/chaos.sh mutants '$(or $(PART),1/1)'

.PHONY: chaos-trials
chaos-trials: build ## the cells of chaos-mutants without their bugs: BUGS=a,b (needs root)
	@scripts/chaos.sh trials

.PHONY: chaos-campaign
chaos-campaign: build ## KIND=failover|stall|restart|power|kill9 ROUNDS=n (needs root); resumes
	@scripts/chaos.sh campaign '$(or $(KIND),failover)'

.PHONY: size
size: build ## print the binaries' sizes; fail above 40 MiB for codegraphd, 64 MiB for cgctl
	@scripts/size.sh

.PHONY: tools
tools:
	@scripts/tools.sh

.PHONY: clean
clean: ## remove the binaries (the build cache and bin/tools stay)
	rm -f bin/codegraphd bin/cgctl
