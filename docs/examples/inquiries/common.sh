# Sourced by the three scenarios. It starts four nodes in a new folder, and they stop when the script ends.
# Arguments go to truceline testnet up, such as --publish findings. All exhibits are invented.
set -eu

# run prints a truceline command and runs it.
run() {
	printf '\n$ truceline'
	for word; do
		case $word in
		*' '*) printf " '%s'" "$word" ;;
		*) printf ' %s' "$word" ;;
		esac
	done
	echo
	truceline "$@"
}

# first_id prints the first id in a list.
first_id() {
	truceline "$@" --json | sed -n 's/^ *"id": "\(.\{12\}\).*/\1/p' | sed -n 1p
}

# scene PRODUCER WEST SOUTH EAST NORTH prints the STAC Item of a satellite scene.
scene() {
	cat <<END
{"type": "Feature", "stac_version": "1.0.0", "id": "exercise", "bbox": [$2, $3, $4, $5], "links": [], "assets": {},
 "geometry": {"type": "Polygon", "coordinates": [[[$2, $3], [$4, $3], [$4, $5], [$2, $5], [$2, $3]]]},
 "properties": {"datetime": "$now", "gsd": 0.5, "providers": [{"name": "$1", "roles": ["producer"]}]}}
END
}

# conclude FILTER... has two nations adopt XAL's determination, waits for the verdict, and verifies the case folder.
conclude() {
	run inquiry determine "$inquiry" --dir net/XBO --adopt XAL --yes
	run inquiry determine "$inquiry" --dir net/XCA --adopt XAL --yes
	run verdict wait --from net/XAL --timeout 4m "$@"
	run inquiry export "$inquiry" --dir net/XAL --out case
	run inquiry verify case --policy net/founding.cbor
}

scenario=$(basename "$0" .sh)
mkdir "$scenario"
cd "$scenario"
run testnet up --dir net --nations 4 --scenario "$scenario" --until-exit $$ "$@"
now=$(date -u +%Y-%m-%dT%H:%M:%SZ)
