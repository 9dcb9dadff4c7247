package main

import (
	"fmt"
	"html"
	"math"
)

// plot draws throughput, on a logarithmic axis, against recall as SVG.
func (s *suite) plot() []byte {
	const left, top, width, height, firstPercent = 70.0, 40.0, 560.0, 380.0, 80
	colors := []string{"#d55e00", "#0072b2", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#7851a9",
		"#8c564b", "#555555"}
	low, high := math.Inf(1), 0.0
	for _, c := range s.Curves {
		for _, p := range c.Points {
			low, high = min(low, p.QPS/1.2), max(high, p.QPS*1.2)
		}
	}
	x := func(r float64) float64 { return width * (100*r - firstPercent) / (100 - firstPercent) }
	y := func(qps float64) float64 { return height * math.Log(high/qps) / math.Log(high/low) }

	var svg []byte
	add := func(format string, args ...any) { svg = fmt.Appendf(svg, format+"\n", args...) }
	label := func(x, y float64, anchor, text string) {
		add(`<text x="%.1f" y="%.1f" text-anchor="%s">%s</text>`, x, y, anchor, html.EscapeString(text))
	}
	add(`<svg xmlns="http://www.w3.org/2000/svg" width="950" height="470" font-family="sans-serif">`)
	add(`<rect width="950" height="470" fill="white"/>`)
	add(`<g transform="translate(%g %g)" font-size="12">`, left, top)
	add(`<clipPath id="axes"><rect width="%g" height="%g"/></clipPath>`, width+4, height)
	label(width/2, -16, "middle", s.title())
	label(width/2, height+38, "middle", "recall@10 against exact float32 search")
	label(-8, -16, "end", "queries/s")
	for percent := float64(firstPercent); percent <= 100; percent += 2 {
		add(`<path d="M%.1f 0v%g" stroke="#ddd"/>`, x(percent/100), height)
		label(x(percent/100), height+18, "middle", fmt.Sprintf("%.2f", percent/100))
	}
	for decade := 1.0; decade < high; decade *= 10 {
		for _, qps := range []float64{decade, 2 * decade, 5 * decade} {
			if low <= qps && qps <= high {
				add(`<path d="M0 %.1fh%g" stroke="#ddd"/>`, y(qps), width)
				label(-8, y(qps)+4, "end", fmt.Sprint(qps))
			}
		}
	}
	add(`<path d="M%.1f 0v%g" stroke="black" stroke-dasharray="4"/>`, x(s.Recall), height)
	for i, c := range s.Curves {
		color, legend := colors[i%len(colors)], float64(10+20*i)
		add(`<path d="M%g %gh20" stroke="%s" stroke-width="3"/>`, width+16, legend, color)
		label(width+42, legend+4, "start", c.System+" "+c.Index)
		add(`<g clip-path="url(#axes)" stroke="%s" stroke-width="2" fill="none">`, color)
		var line []byte
		for _, p := range c.Points {
			line = fmt.Appendf(line, "%.1f,%.1f ", x(p.Recall), y(p.QPS))
			add(`<circle cx="%.1f" cy="%.1f" r="2"/>`, x(p.Recall), y(p.QPS))
		}
		add(`<polyline points="%s"/></g>`, line)
	}
	add(`</g></svg>`)
	return svg
}
