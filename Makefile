# swarm: Docker Swarm mode as one jar. `make` builds it, `make help` lists the rest.
# Needs a JDK 25 or newer (found by src/install/jdk.sh) and, for the tests, Maven to fetch JUnit.

PREFIX  ?= /usr/local
DESTDIR ?=
UNITDIR ?= $(PREFIX)/lib/systemd/system
ifneq ($(word 2,$(DESTDIR)$(PREFIX)$(UNITDIR)),)
$(error cannot install in a path with a space; unpack the archive of `make bundle` there instead)
endif

# What `make lab` offers where it cannot run.
INSTEAD := $(if $(filter lab,$(MAKECMDGOALS)),. With Docker alone: \
	docker compose -f examples/containers/compose.yml up --wait)

# The jar can be built on any system, but its daemon needs 64-bit Linux.
SYSTEM := $(shell getconf LONG_BIT 2>/dev/null || echo 64)-bit $(shell uname -s)
ifneq ($(SYSTEM),64-bit Linux)
UNFIT := swarm runs on 64-bit Linux, and this is $(SYSTEM); use a virtual machine or another host$(INSTEAD)
$(if $(filter-out all swarm.jar help lab-help man clean uninstall,$(MAKECMDGOALS)), \
	$(error $(UNFIT)),$(warning $(UNFIT)))
endif

ifeq ($(filter help lab-help clean uninstall,$(MAKECMDGOALS)),)
JDK := $(shell JDK_TOOL=javac; . src/install/jdk.sh && echo $$JDK)
ifeq ($(JDK),)
$(error no JDK to build with$(INSTEAD))
endif
endif

JAVA    := $(JDK)/bin/java
# The compiler runs for seconds: its own fast compiler takes half the processor time.
JAVAC   := $(JDK)/bin/javac -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -XDstringConcat=inline \
	-Xlint:all -Werror -proc:none -encoding UTF-8
VERSION := $(shell sed -n 's/.* VERSION = "\(.*\)";/\1/p' src/swarm/Program.java)
CLASSES := build/classes
TESTS   := build/test-classes
CACHES  := build/caches/swarm.jar
SOURCES := $(shell find src -name '*.java')
ROFF    := $(wildcard man/roff/*.java)
MANUAL  := $(wildcard man/*.md) $(ROFF)
CARRIED := $(wildcard src/install/*)
TESTED  := $(shell find test -name '*.java') $(ROFF)

JUNIT_VERSION := 1.13.4
JUNIT_SHA256  := 3fdfc37e29744a9a67dd5365e81467e26fbde0b7aa204e6f8bbe79eeaa7ae892
JUNIT_ID      := org.junit.platform:junit-platform-console-standalone:$(JUNIT_VERSION)
JUNIT_NAME    := junit-platform-console-standalone-$(JUNIT_VERSION).jar
CACHE         := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/swarm
JUNIT         := $(CACHE)/$(JUNIT_NAME)

BUNDLE        := build/swarm-linux-$(shell uname -m).tar.gz
DAEMON_FLAGS   = $(shell sed -n 's/^ *-/-/p' src/swarm/cli/host/JvmFlags.java)
INSTALLING     = JAR=swarm.jar DAEMON_FLAGS='$(DAEMON_FLAGS)'
PLACE          = DESTDIR=$(DESTDIR) PREFIX=$(PREFIX) UNITDIR=$(UNITDIR)

# How a test class is run: against the classes and the jar, knowing where the tree is.
ON_PATH = $(JAVA) -Xshare:auto -cp $(CLASSES):$(TESTS):$(JUNIT) \
	-Dtest.dir=$(CURDIR)/test -Dswarm.jar=$(CURDIR)/swarm.jar
# The tests share the processors with daemons, and the serial collector takes least of them.
SERIAL  = $(ON_PATH) -XX:+UseSerialGC
# Tests that wait for other processes need only the fast compiler. Those of `make test` need both:
# their ciphers and hashes would take three times as long.
BRIEF   = $(SERIAL) -XX:TieredStopAtLevel=1
RUN     = $(BRIEF) run.Run
# `make test` and the simulator run much code, with few hot loops. The usual inlining would cost
# more processor time than it saves.
QUICK   = $(SERIAL) -XX:+UseTransparentHugePages \
	-XX:MaxInlineLevel=5 -XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:LoopOptsCount=5 \
	-XX:-UseLoopPredicate -XX:-UseProfiledLoopPredicate
# A large young generation outlasts most of a seed's objects, which are then never copied.
SIMULATOR = $(QUICK) -XX:+UseCompactObjectHeaders -XX:InitialRAMPercentage=10 -XX:NewRatio=1
# The long tests that only compute, and so run like the simulator.
COMPUTING := ^sim\.|^explore\.|CostSlow
APART  := sh test/run/world.sh

.PHONY: all help lab lab-help lab-down test accept e2e simulations soak sessions sim explore crashes fuzz chaos compare agents leaks mutants bench tidy man examples vm install uninstall bundle clean
.DELETE_ON_ERROR:

## Build and try

all: swarm.jar            ## build ./swarm.jar (the default); the same sources give the same bytes

help:                     ## list the targets
	@awk -F ':.*## ' 'sub(/^## /, "") {print gap $$0 ":"; gap = "\n"} \
		sub(/^#  KIND/, "KIND") {printf "%20s%s\n", "", $$0} \
		/^[a-z]/ && NF == 2 {printf "  make %-12s %s\n", $$1, $$2}' Makefile

lab: swarm.jar            ## start a swarm on this machine, kill its leader and show it recover
	@JAVA=$(JAVA) sh examples/lab.sh up

lab-help:                 ## list the lab's commands (kill, cut, heal ...); lessons are in examples/lessons
	@sh examples/lab.sh help

lab-down:                 ## stop what `make lab` started and remove its files
	@JAVA=$(JAVA) sh examples/lab.sh down

clean:                    ## remove what the build made
	rm -rf build swarm.jar

## Install

install: swarm.jar        ## install jar, launcher, systemd unit and manual under PREFIX
	@$(INSTALLING) $(PLACE) JAVA=$(JAVA) sh src/install/install.sh copy

uninstall:                ## stop the systemd unit, remove what `make install` put there
	@$(PLACE) sh src/install/install.sh remove

bundle: $(BUNDLE)         ## make an archive with its own Java runtime, for hosts without a JDK

# An installation that finds its files wherever it is unpacked, and a runtime with those modules of
# the JDK that the jar uses.
$(BUNDLE): swarm.jar
	@rm -rf build/bundle
	@$(JDK)/bin/jlink --add-modules $$($(JDK)/bin/jdeps --print-module-deps swarm.jar) \
		--strip-java-debug-attributes --no-header-files --no-man-pages \
		--output build/bundle/lib/swarm/java
	@$(INSTALLING) DESTDIR=build/bundle PREFIX=/usr/local UNITDIR=/usr/local/lib/systemd/system \
		JAVA=build/bundle/lib/swarm/java/bin/java sh src/install/install.sh copy
	@mv build/bundle/usr/local build/bundle/swarm
	@tar -C build/bundle --owner=0 --group=0 -czf $@ swarm
	@echo "made $@: $$(wc -c < $@) bytes"

## Test

test: build/tests.stamp   ## run the tests that need no root and no Docker, or some: make test ONLY=Scheduler
	@$(APART) $(QUICK) run.Run quick '$(ONLY)'

accept:                   ## show which recordings in test/golden have changed; YES=1 accepts them
	@cd build/recorded 2>/dev/null && find . -type f | while read -r file; do \
		diff -u ../../test/golden/$$file $$file; \
		[ -z "$(YES)" ] || mv $$file ../../test/golden/$$file; \
	done; true

# Runs that are given the same folder as QUEUE share the classes. A KIND with a target below is that.
CAMPAIGN := $(filter crashes chaos agents leaks sessions examples vm,$(KIND))
e2e: $(or $(CAMPAIGN),build/tests.stamp $(CACHES)) ## run the long tests on real daemons, or some: make e2e ONLY=Roles
ifeq ($(CAMPAIGN),)
	$(if $(filter-out quick long soak,$(KIND)),$(error there is no KIND=$(KIND); `make help` lists them))
	@$(APART) $(RUN) $(or $(KIND),long) '$(or $(ONLY),^(?!.*($(COMPUTING))))' $(QUEUE)
endif
#  KIND=soak      run the classes of the soak instead, or some: ONLY=Upgrade

#  KIND=crashes   kill real daemons under load: SEED=1 N=200
crashes: build/tests.stamp
	@$(ON_PATH) e2e.campaign.CrashCampaign '$(SEED)' '$(N)'

#  KIND=chaos     inject faults on five hosts under load: SEED=1 N=20
chaos: build/tests.stamp
	@$(APART) $(ON_PATH) e2e.campaign.ChaosCampaign '$(SEED)' '$(N)'

#  KIND=agents    kill the leader of many simulated agents: N=1000
agents: build/tests.stamp
	@$(APART) $(ON_PATH) e2e.campaign.AgentsCampaign '$(N)'

#  KIND=leaks     check that ended work leaves no memory, thread or file: N=500
leaks: build/tests.stamp
	@$(APART) $(ON_PATH) e2e.campaign.LeakCampaign '$(N)'

#  KIND=sessions  replay the sessions that were recorded with Docker's own swarm
sessions: build/tests.stamp
	@$(APART) $(RUN) e2e.cli.SessionsSlow e2e.cli.SessionsSoak

#  KIND=examples  run the commands of README.md, section 1 of the manual and examples/
examples: build/tests.stamp $(CACHES)
	@$(APART) $(RUN) e2e.examples.ReadmeSlow e2e.examples.LabSoak \
		e2e.examples.ManualSoak e2e.examples.LessonsSoak

#  KIND=vm        play the README on two emulated hosts with Debian's kernel; run it alone; ONLY=container is its first step
vm: build/tests.stamp
	@sh test/e2e/vm.sh fetch
	@$(APART) $(BRIEF) e2e.install.VmCampaign '$(ONLY)'

simulations: build/tests.stamp ## run the long tests that only compute: seeds, searches, costs of large sites
	@$(SIMULATOR) run.Run long '$(COMPUTING)'

soak: build/tests.stamp $(CACHES) ## run or continue a part of what is too long for CI: make soak PART=classes|changed|random MINUTES=60
	@sh test/run/needs.sh soak
	@exec $(BRIEF) run.SoakRun '$(MINUTES)' '$(ONLY)' '$(BRIEF)' '$(SIMULATOR)' '$(PART)'

tidy: build/tests.stamp   ## check the rules of src/STYLE.md
	@$(RUN) tidy.TidySlow tidy.TidyTest tidy.PurityTest tidy.TripTest

man: build/man.stamp      ## turn man/*.md into build/man, and check that the pages format without a warning
	@for page in build/man/*; do \
		MANWIDTH=80 man --warnings -E UTF-8 -l -Tutf8 -Z "$$page" 2>&1 >/dev/null \
		| sed "s|^|$$page: |" | grep . && exit 1; \
	done; echo "manual pages: $$(ls build/man | wc -l), no warnings"

## Long runs

# The tests have a short round of each. The programs check the arguments.
sim: build/tests.stamp    ## simulate clusters: make sim WORLD=cluster SEED=1 N=100
	@$(SIMULATOR) sim.Simulate '$(SEED)' '$(N)' '$(WORLD)'

explore: build/tests.stamp ## search the states of a slot, or a part: make explore NAME=hosts ONLY=pinned
	@$(SIMULATOR) explore.Explore '$(NAME)' '$(ONLY)'

fuzz: build/tests.stamp   ## try random inputs, malformed and valid: make fuzz SEED=1 N=1000000
	@$(ON_PATH) -Xmx64m run.Fuzz '$(SEED)' '$(N)' swarm.json.TemplateFuzzTest
	@$(ON_PATH) run.Fuzz '$(SEED)' '$(N)'

compare: build/tests.stamp ## play slow hosts, chores, maintenance and membership on Docker's swarm and ours: make compare NAME=all-disks
	@$(APART) $(SERIAL) -XX:TieredStopAtLevel=1 e2e.compare.Compare '$(SEED)' '$(N)' '$(NAME)'

mutants: build/tests.stamp ## plant the known bugs, or those with NAME; the tests must catch each
	@$(APART) $(SIMULATOR) sim.Mutants "$$NAME"

bench: build/tests.stamp  ## run the benchmarks, or one of them: make bench NAME=cli
	@$(APART) $(ON_PATH) -XX:MaxRAMPercentage=40 -Dbench.form='$(FORM)' -Dbench.n='$(N)' \
		bench.Bench '$(NAME)'

# The way in is compiled for Java 8, last, so that an old Java can read it and say what is missing.
WAY_IN = $(filter src/swarm/Main.java src/swarm/Relaunch.java,$(SOURCES))
define COMPILE
rm -rf $(CLASSES) && mkdir -p $(CLASSES)
$(JAVAC) --release 25 -d $(CLASSES) $(filter-out $(WAY_IN),$(SOURCES))
$(JAVAC) --release 8 -Xlint:-options -d $(CLASSES) -cp $(CLASSES) $(WAY_IN)
endef

# The jar: files in sorted order with one fixed date, so that equal sources give equal bytes. It
# carries the installer and the manual, whose changes need no compiler.
swarm.jar: $(SOURCES) Makefile $(CARRIED) $(MANUAL) | build/man.stamp
	@$(if $(filter-out $(CARRIED) $(MANUAL),$?),$(COMPILE),$(if $(wildcard $(CLASSES)),,$(COMPILE)))
	@rm -rf $(CLASSES)/META-INF && mkdir -p $(CLASSES)/META-INF/install
	@tar -cf - $(CARRIED) | tar -C $(CLASSES)/META-INF/install -xf -
	@cp -R build/man $(CLASSES)/META-INF/install
	@printf 'Main-Class: swarm.Main\nImplementation-Version: $(VERSION)\nCreated-By: make\n' \
		> build/manifest
	@echo 'Enable-Native-Access: ALL-UNNAMED' >> build/manifest
	@cd $(CLASSES) && find . -type f | sed 's|^\./||' | LC_ALL=C sort > ../entries
	@cd $(CLASSES) && $(JDK)/bin/jar --create --file ../swarm.jar --date=2000-01-01T00:00:00Z \
		--manifest ../manifest @../entries
	@mv build/swarm.jar $@
	@echo "made swarm.jar: $$(wc -c < $@) bytes, with $(JDK)"

# The manual in roff, for `man`.
build/man.stamp: $(MANUAL)
	@rm -rf build/man build/roff && mkdir -p build/man
	@$(JAVAC) --release 25 -d build/roff $(ROFF)
	@$(JAVA) -cp build/roff roff.Manual man build/man
	@touch $@

build/tests.stamp: $(JUNIT) $(SOURCES) Makefile $(TESTED) | swarm.jar
	@rm -rf $(TESTS) && mkdir -p $(TESTS)
	@$(JAVAC) --release 25 -d $(TESTS) -cp $(CLASSES):$(JUNIT) $(TESTED)
	@touch $@

# The class caches with which the tests' daemons and commands start sooner.
$(CACHES): swarm.jar
	@rm -rf $(@D) && mkdir -p $(@D) && cp -p swarm.jar $@
	@$(APART) sh test/run/caches.sh $(JAVA) $(@D)

$(JUNIT):
	@command -v mvn >/dev/null || { echo "the tests need Maven, which fetches JUnit;" \
		"install it (on Debian: apt-get install maven)" >&2; exit 1; }
	@mkdir -p $(CACHE)/new
	JAVA_HOME=$(JDK) mvn -q -B dependency:copy -Dartifact=$(JUNIT_ID) -DoutputDirectory=$(CACHE)/new
	@echo "$(JUNIT_SHA256)  $(CACHE)/new/$(JUNIT_NAME)" | sha256sum --check --quiet
	@mv $(CACHE)/new/$(JUNIT_NAME) $@ && rmdir $(CACHE)/new
