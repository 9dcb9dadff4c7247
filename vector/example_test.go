package vector_test

import (
	"fmt"
	"log"

	"github.com/codegraphdb/codegraph/vector"
)

func ExampleSearch() {
	segment, err := vector.NewSegment(2, []uint64{7, 8, 9}, []int8{127, 0, 127, 127, 0, 127})
	if err != nil {
		log.Fatal(err)
	}
	query, err := vector.NewQuery(segment.Row(2))
	if err != nil {
		log.Fatal(err)
	}
	hits, err := vector.Search(query, []vector.Part{{Segment: segment}}, vector.Options{K: 2})
	if err != nil {
		log.Fatal(err)
	}
	for _, hit := range hits {
		fmt.Printf("%d %.3f\n", segment.Key(hit.Row), float64(hit.Score)/vector.ScoreOne)
	}
	// Output:
	// 9 1.000
	// 8 0.707
}
