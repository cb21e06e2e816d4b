//! Renders responses as the exact bytes to send. The connection is closed afterwards, because the C++ client waits for
//! that.

mod encoding;
mod warning;

use self::encoding::encode_base64;
pub(crate) use self::encoding::escape_xml;
pub use self::warning::VomsWarning;

use crate::{Base64Alphabet, Dialect, VomsError};

const LEGACY_PROLOG: &str = "<?xml version=\"1.0\" encoding = \"US-ASCII\"?><vomsans><version>3</version>";
const XML_PROLOG: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";

/// Renders a DER-encoded attribute certificate, with warnings for the client to print.
#[must_use]
pub fn render_certificate(dialect: Dialect, vo: &str, der: &[u8], warnings: &[VomsWarning]) -> Vec<u8> {
    let Dialect::Xml { base64: alphabet, warnings: with_warnings } = dialect else {
        let render_warning =
            |warning: &VomsWarning| format!("<warning>WARNING: {} : {warning}</warning>", escape_xml(vo));
        let warnings: String = warnings.iter().map(render_warning).collect();
        return render_http(
            "200 OK",
            &format!("{XML_PROLOG}<voms><ac>{}</ac>{warnings}</voms>", encode_base64(der, Base64Alphabet::Standard)),
        );
    };
    let render_warning_item = |warning: &VomsWarning| render_item(warning.number(), &format!("{vo}: {warning}"));
    let items: String = warnings.iter().filter(|_| with_warnings).map(render_warning_item).collect();
    let error = if items.is_empty() { items } else { format!("<error>{items}</error>") };
    format!("{LEGACY_PROLOG}{error}<ac>{}</ac></vomsans>", encode_base64(der, alphabet)).into_bytes()
}

/// Renders a user's groups and roles as the legacy protocol lists them.
#[must_use]
pub fn render_fqan_list(alphabet: Base64Alphabet, fqans: &[String]) -> Vec<u8> {
    let lines: String = fqans.iter().flat_map(|fqan| [fqan.as_str(), "\n"]).collect();
    format!("{LEGACY_PROLOG}<bitstr>{}</bitstr></vomsans>", encode_base64(lines.as_bytes(), alphabet)).into_bytes()
}

/// Renders an error in the client's dialect.
#[must_use]
pub fn render_error(dialect: Dialect, failure: &VomsError) -> Vec<u8> {
    let reason = failure.code;
    let message = &failure.message;
    let render_legacy = |alphabet| {
        // Legacy clients read the error only if there is a placeholder instead of the certificate.
        let item = render_item(reason.number(), message);
        let placeholder = encode_base64(b"A", alphabet);
        format!("{LEGACY_PROLOG}<error>{item}</error><ac>{placeholder}</ac></vomsans>")
    };
    match dialect {
        Dialect::Xml { base64, .. } => render_legacy(base64).into_bytes(),
        Dialect::RestForCpp => render_http("200 OK", &render_legacy(Base64Alphabet::Standard)),
        Dialect::Rest => {
            let code = reason.name();
            let message = escape_xml(message);
            let error = format!("<error><code>{code}</code><message>{message}</message></error>");
            render_http(reason.status(), &format!("{XML_PROLOG}<voms>{error}</voms>"))
        }
        Dialect::Soap => crate::members::render_soap_fault(failure),
    }
}

fn render_item(number: u16, message: &str) -> String {
    format!("<item><number>{number}</number><message>{}</message></item>", escape_xml(message))
}

/// Renders a complete HTTP response. Debian's C++ client accepts only HTTP/1.1, although it sends HTTP/1.0, and does
/// not support chunked encoding.
pub(crate) fn render_http(status: &str, body: &str) -> Vec<u8> {
    format!(
        "HTTP/1.1 {status}\r\nContent-Type: text/xml; charset=utf-8\r\nContent-Length: {}\r\nCache-Control: no-store\r\n\
         Connection: close\r\n\r\n{body}",
        body.len()
    )
    .into_bytes()
}

#[cfg(test)]
mod response_test;
