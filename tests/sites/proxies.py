"""Reverse proxies around the blocks of forward-auth.md. Each function writes the files and returns the command."""

from .guide import Guide
from .shell import Shell


def configure_nginx(shell: Shell, guide: Guide, _address: str) -> str:
    directory = shell.directory
    kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    paths = "".join(f"{kind}_temp_path {directory}/nginx-{kind};\n" for kind in kinds)
    # The single process keeps its user, but nginx would look up the group `nobody`, which Debian lacks.
    main = f"daemon off; master_process off; user daemon; pid {directory}/nginx.pid; error_log stderr; events {{}}"
    shell.write("nginx.conf", f"{main}\nhttp {{\naccess_log off;\n{paths}{guide.block('auth_request')}\n}}\n")
    return f"nginx -e stderr -c {directory}/nginx.conf"


def configure_traefik(shell: Shell, guide: Guide, address: str) -> str:
    # Clients send no server name for an IP address, so they get the default certificate.
    store = "  stores: {default: {defaultCertificate: {certFile: tls.pem, keyFile: tls.key}}}"
    shell.write("routes.yml", f"{guide.block('forwardAuth')}\n{store}\n")
    # A file, because Traefik would prefer one in /etc to any options.
    static = f"""
        global: {{checkNewVersion: false, sendAnonymousUsage: false}}
        entryPoints: {{websecure: {{address: "{address}"}}}}
        providers: {{file: {{filename: routes.yml, watch: false}}}}
    """
    shell.write("traefik.yml", static)
    return f"traefik --configFile={shell.directory}/traefik.yml"


def configure_caddy(shell: Shell, guide: Guide, address: str) -> str:
    options = f"""{{
        admin off
        auto_https off
        skip_install_trust
        ocsp_stapling off
        persist_config off
        default_bind {address.partition(":")[0]}
        servers {{
            protocols h1 h2
        }}
    }}"""
    shell.write("Caddyfile", f"{options}\n{guide.block('copy_headers')}\n")
    return "caddy run --config Caddyfile --adapter caddyfile"


PROXIES = {"nginx": configure_nginx, "traefik": configure_traefik, "caddy": configure_caddy}
