package sensorio

import (
	"fmt"
	"strings"
	"testing"

	"truceline/treaty"
)

// Would catch an MQTT message of several lines that is rejected as a whole, or whose detections carry a hash that is
// not in the raw log.
func TestSeveralLinesInAMessage(t *testing.T) {
	const line = `{"sensor":"mast:%d","modality":"acoustic","mode":"EXERCISE","time":"2027-01-05T08:00:00Z","time_sigma_s":0.01,` +
		`"time_source":"GNSS","lat":47,"lon":36,"pose_sigma_m":3,"class":"OTHER","confidence":1,"trust":"channel","status":{"system":"OK"}}`
	message := fmt.Appendf(nil, line+"\r\n\r\n{}\r\n"+line+"\r\n", 1, 2)
	ds, err := NDJSON{}.Decode(Raw{Bytes: message})
	if len(ds) != 2 || ds[1].Sensor != "mast:2" || ds[1].Raw != treaty.HashOf(message) || !strings.Contains(fmt.Sprint(err), "line 3") {
		t.Errorf("%+v, %v", ds, err)
	}
}
