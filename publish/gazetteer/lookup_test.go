package gazetteer

import (
	"slices"
	"strings"
	"testing"
)

// Would catch a region that is not found under a usual spelling, or is taken for another.
func TestRegions(t *testing.T) {
	t.Parallel()
	for code, names := range map[string]string{
		"UA23": "Zaporizhia Zaporizhzhya Запорожская Запорізька", "UA14": "Donets'k Донецкая ДНР", "UA59": "Sumy Сумской",
		"UA63": "Kharkov Харківська", "UA48": "Nikolaev Mykolayiv", "UA51": "Odessa", "UA44": "Lugansk", "UA65": "Kherson",
		"UA74": "Chernihiv", "UA12": "Днепропетровская", "UA2310": "Polohy Пологовский", "UA2304": "Vasylivka",
		"UA1404": "Volnovakha Волновахский", "UA1402": "Bakhmut", "UA1416": "Pokrovsk",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := Regions(Level(len(code)/2-2), name); !slices.Equal(got, []string{code}) {
				t.Errorf("%s is %v, want %s", name, got, code)
			}
		}
	}
	for _, name := range []string{"Belgorod", "Курская", "Bryansk", "Rostov", ""} {
		if got := Regions(Oblast, name); got != nil {
			t.Errorf("%q is %v", name, got)
		}
	}
}

// Would catch spelling rules that fail on real Russian names. Some mismatches are expected, for translated and renamed
// places.
func TestRussianNamesSoundLikeUkrainianOnes(t *testing.T) {
	t.Parallel()
	all, alike := embedded("names_ru"), 0
	for _, ru := range all {
		if phonetic(builtIn().Named(ru.Code)[0].Name) == phonetic(ru.Local["ru"]) {
			alike++
		}
	}
	t.Logf("%d of %d", alike, len(all))
	if alike*4 < len(all)*3 {
		t.Fail()
	}
}
