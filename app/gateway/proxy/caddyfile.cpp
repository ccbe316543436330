// Generates the configuration of Caddy, the reverse proxy in front of the consoles. Words in <angle brackets> are placeholders.
#include "app/gateway/proxy/caddyfile.hpp"

#include <boost/algorithm/string/replace.hpp>

namespace tally {
namespace {

constexpr const char* caddyfile_template = R"(# Written by `tally proxy`. Save it as <path>, and keep it private.
{
	admin off<local options>
	servers {
		protocols h1 h2
	}
}

(consoles) {
	lb_policy first
	fail_duration 4s
	header_up Tally-Proxy <secret>
	transport http {
		tls_server_name <console name>
		tls_trusted_ca_certs "<path>"
		tls_timeout 3s
		dial_timeout 2s
		response_header_timeout {args.0}
		keepalive off
	}
}

<origin> {<site options>
	@webhook {
		method POST
		path /v1/hooks/*
		header_regexp Content-Length ^[1-3]?[0-9]?[0-9]?[0-9]$
	}
	route {
		respond /relay/* 404
		request_body {
			max_size 2MB
		}
		# Reading the body now keeps it for the next console if a connection fails.
		vars body {http.request.body}

		# A webhook is repeated until a console has recorded it, even if its sender stops waiting.
		# With "tcp/", the failures of other requests do not count for it.
		reverse_proxy @webhook<tcp nodes> {
			import consoles 15s
			method GET
			rewrite /relay{path}?at={time.now.unix_ms}&body={http.vars.body}
			lb_try_duration <retry seconds>s
			flush_interval -1
		}

		reverse_proxy<nodes> {
			import consoles 5m
			lb_retries <node count>
			health_uri /readyz?for=proxy
			health_interval 2s
			health_timeout 4s
			health_headers {
				Tally-Proxy <secret>
			}
		}
	}

	# If no console can reach a leader, any of them shows the last known figures and the reason.
	handle_errors {
		@unsent expression `{http.error.status_code} == 503 || {http.request.method} == "GET"`
		route {
			reverse_proxy @unsent<nodes> {
				import consoles 5m
				lb_retries <node count>
			}
			respond "The console did not respond." {http.error.status_code}
		}
	}
}

# The certificate that the consoles must present.
(certificate) {
	`
<certificate>`
}
)";

}  // namespace

std::string caddyfile(const ProxySettings& settings, const CaddyOptions& options) {
  const std::string authority = settings.origin.substr(settings.origin.find("//") + 2);
  const std::string host = authority.ends_with(']') ? authority : host_part(authority);
  const bool is_local = options.local_authority || is_loopback_host(host);
  std::string site = is_local ? "\n\ttls internal" : "", nodes;
  if (is_loopback_host(host)) site += "\n\tbind " + (host.ends_with("localhost") ? "127.0.0.1" : host);
  for (const ProxiedNode& node : settings.nodes) nodes += ' ' + node.address;
  const std::pair<const char*, std::string> values[] = {
      {"<local options>", is_local ? "\n\tskip_install_trust\n\tauto_https disable_redirects" : ""},
      {"<site options>", site},
      {"<origin>", settings.origin},
      {"<nodes>", nodes},
      {"<tcp nodes>", boost::replace_all_copy(nodes, " ", " tcp/")},
      {"<node count>", std::to_string(settings.nodes.size())},
      {"<secret>", settings.secret},
      {"<console name>", proxied_console_name},
      {"<certificate>", settings.certificate},
      {"<retry seconds>", std::to_string(webhook_retry_seconds)},
      {"<path>", options.path}};
  std::string text = caddyfile_template;
  for (const auto& [name, value] : values) boost::replace_all(text, name, value);
  return text;
}

}  // namespace tally
