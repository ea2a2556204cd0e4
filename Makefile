# The Go settings are in .ci/env. They apply to the go command only, and not to the demo.
ENV = . .ci/env &&
GOTEST = go test
TESTFLAGS =

.PHONY: help demo test build lint generate ci

help: ## show this list
	@awk -F ':.*## ' '/^[a-z]+:.*## / { printf "make %-9s %s\n", $$1, $$2 }' Makefile

demo: build ## build, and run seven nodes of which one lies
	./truceline demo

test: ## run the tests; CI=1 adds the slow ones
	$(ENV) $(GOTEST) $(TESTFLAGS) ./...

build: ## build ./truceline
	$(ENV) go build -o truceline ./cli/truceline

lint: ## check the format, vet, staticcheck and go.mod
	.ci/run format vet static tidy

generate: ## refresh the references and the licence texts
	$(ENV) go generate ./cli ./internal/licences

ci: ## run all checks, and install what they need
	.ci/run
