#!/bin/sh
# system_ca_file.sh - prints the real path of this system's CA file. The places are SYSTEM_CA_FILES in src/net.
for file in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt \
    /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem; do
    [ ! -r "$file" ] || exec realpath "$file"
done
echo 'This system has no CA file.' >&2
exit 1
