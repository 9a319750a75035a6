{{- /*
Helm reads every number of a file as a double, which is exact only below 2^53. The chart refuses a larger long, unless
it is round (15 digits or fewer, and then zeros) or an end of the range, which Kafka's keys use for "no limit".
*/}}

{{/*
Fails if a value contains a long that Helm may have rounded. Prints a line for each round one, because its neighbours
look the same. Takes the list of the value's name and the value.
*/}}
{{- define "tidemark.checkNumbers" }}
{{- $name := first . }}{{ $value := index . 1 }}
{{- if kindIs "map" $value }}
{{- range $key, $inner := $value }}{{ include "tidemark.checkNumbers" (list (print $name "." $key) $inner) }}{{ end }}
{{- else if kindIs "slice" $value }}
{{- range $i, $inner := $value }}{{ include "tidemark.checkNumbers" (list (printf "%s[%d]" $name $i) $inner) }}{{ end }}
{{- else if kindIs "float64" $value }}
{{- $size := maxf $value (mulf $value -1) }}
{{- if and (ge $size 9007199254740992.0) (lt $size 9223372036854775808.0) }}
{{- if not (regexMatch "^-?[0-9]{1,15}0*$" (toJson $value)) }}
{{- fail (printf "%s has more digits than Helm keeps of a number; put it in quotes, or use --set-string" $name) }}
{{- end }}

Helm has read {{ $name }} as {{ toJson $value }}. If you wrote another number, put it in quotes.
{{- end }}
{{- end }}
{{- end }}

{{/* A string as it is, and a number or boolean as text. Only a number from 10^21 on has an exponent. */}}
{{- define "tidemark.text" }}
{{- $json := toJson . }}
{{- if kindIs "string" . }}{{ . }}
{{- else if regexMatch "^-?[0-9.]+e-" $json }}
{{- $parts := splitList "e-" $json }}
{{- regexFind "^-?" $json }}0.{{ repeat (sub (last $parts | atoi) 1 | int) "0" }}{{ regexReplaceAll "[-.]" (first $parts) "" }}
{{- else }}
{{- get (dict "9223372036854776000" "9223372036854775807" "-9223372036854776000" "-9223372036854775808") $json | default $json }}
{{- end }}
{{- end }}

{{/* A map or a list of maps as JSON, with the largest long in full. */}}
{{- define "tidemark.json" }}
{{- regexReplaceAll `([^\\]":)9223372036854776000([,}])` (toJson .) "${1}9223372036854775807${2}" }}
{{- end }}
