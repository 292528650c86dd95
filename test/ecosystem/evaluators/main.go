// Runs the libraries with which Argo CD, Flux and OperatorHub judge our objects, and prints their verdicts as JSON.
//
//	evaluators health SCRIPT < objects.json
//	evaluators bundle DIRECTORY
package main

import (
	"encoding/json"
	"log"
	"os"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"github.com/operator-framework/api/pkg/manifests"
	"github.com/operator-framework/api/pkg/validation"
	lua "github.com/yuin/gopher-lua"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	luajson "layeh.com/gopher-json"
)

func main() {
	commands := map[string]func(string) any{"health": health, "bundle": bundle}
	if len(os.Args) != 3 || commands[os.Args[1]] == nil {
		log.Fatal("usage: evaluators health SCRIPT | bundle DIRECTORY")
	}
	check(json.NewEncoder(os.Stdout).Encode(commands[os.Args[1]](os.Args[2])))
}

func health(script string) any {
	var objects []json.RawMessage
	check(json.NewDecoder(os.Stdin).Decode(&objects))
	verdicts := []map[string]string{}
	for _, object := range objects {
		verdicts = append(verdicts, map[string]string{"argoCd": argoCd(script, object), "flux": flux(object)})
	}
	return verdicts
}

// Argo CD hides most of Lua's libraries from a health check.
func argoCd(script string, object []byte) string {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	lua.OpenBase(state)
	value, err := luajson.Decode(state, object)
	check(err)
	state.SetGlobal("obj", value)
	check(state.DoString(script))
	return state.GetField(state.Get(-1), "status").String()
}

func flux(object []byte) string {
	var parsed unstructured.Unstructured
	check(parsed.UnmarshalJSON(object))
	result, err := status.Compute(&parsed)
	check(err)
	return result.Status.String()
}

// Errors and warnings. The validator of architectures is left out, since it pulls images.
func bundle(directory string) any {
	loaded, err := manifests.GetBundleFromDir(directory)
	check(err)
	validators := validation.DefaultBundleValidators.WithValidators(
		validation.ObjectValidator,
		validation.OperatorHubV2Validator,
		validation.StandardCapabilitiesValidator,
		validation.StandardCategoriesValidator,
		validation.AlphaDeprecatedAPIsValidator,
		validation.GoodPracticesValidator,
	)
	findings := []string{}
	for _, result := range validators.Validate(loaded.ObjectsToValidate()...) {
		for _, finding := range append(result.Errors, result.Warnings...) {
			findings = append(findings, finding.Error())
		}
	}
	return findings
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
