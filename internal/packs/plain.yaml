{{/* This pack adds nothing to terms.tmpl. */}}
