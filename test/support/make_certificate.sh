#!/usr/bin/env bash
# make_certificate.sh BASE HOSTS [OPTION…]: writes a self-signed certificate to BASE.crt, its key to BASE.key, and both to BASE.pem.
#
# HOSTS is a list such as IP:127.0.0.1,DNS:localhost. The subject is the last part of BASE. The options are those of
# openssl-req(1), and override these defaults. JavaScript calls this through certificate.js; C has certificate.h.
set -euo pipefail

base=$1 hosts=$2
if ! said=$(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=${base##*/}" \
    -addext "subjectAltName=$hosts" -keyout "$base.key" -out "$base.crt" "${@:3}" 2>&1); then
    echo "$said" >&2
    exit 1
fi
cat "$base.crt" "$base.key" >"$base.pem"
