//! Renders responses as the exact bytes to send. The connection is closed afterwards, because the C++ client waits for
//! that.

mod body;
mod warning;

use self::body::base64;
pub(crate) use self::body::escaped;
pub use self::warning::Warning;

use crate::{Alphabet, Dialect, Fault};

const OLD_HEAD: &str = "<?xml version=\"1.0\" encoding = \"US-ASCII\"?><vomsans><version>3</version>";
const HEAD: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";

/// Renders a DER-encoded attribute certificate, with warnings for the client to print.
#[must_use]
pub fn certificate(dialect: Dialect, vo: &str, der: &[u8], warnings: &[Warning]) -> Vec<u8> {
    let Dialect::Xml { base64: alphabet, warnings: wanted } = dialect else {
        let warning = |one: &Warning| format!("<warning>WARNING: {} : {one}</warning>", escaped(vo));
        let warnings: String = warnings.iter().map(warning).collect();
        return http("200 OK", &format!("{HEAD}<voms><ac>{}</ac>{warnings}</voms>", base64(der, Alphabet::Standard)));
    };
    let item = |one: &Warning| item(one.number(), &format!("{vo}: {one}"));
    let items: String = warnings.iter().filter(|_| wanted).map(item).collect();
    let error = if items.is_empty() { items } else { format!("<error>{items}</error>") };
    format!("{OLD_HEAD}{error}<ac>{}</ac></vomsans>", base64(der, alphabet)).into_bytes()
}

/// Renders a user's groups and roles as the legacy protocol lists them.
#[must_use]
pub fn list(alphabet: Alphabet, fqans: &[String]) -> Vec<u8> {
    let lines: String = fqans.iter().flat_map(|fqan| [fqan.as_str(), "\n"]).collect();
    format!("{OLD_HEAD}<bitstr>{}</bitstr></vomsans>", base64(lines.as_bytes(), alphabet)).into_bytes()
}

/// Renders an error in the client's dialect.
#[must_use]
pub fn refusal(dialect: Dialect, fault: &Fault) -> Vec<u8> {
    let (reason, message) = (fault.reason, &fault.message);
    let old = |alphabet| {
        // Legacy clients read the error only if there is a placeholder instead of the certificate.
        let (item, nothing) = (item(reason.number(), message), base64(b"A", alphabet));
        format!("{OLD_HEAD}<error>{item}</error><ac>{nothing}</ac></vomsans>")
    };
    match dialect {
        Dialect::Xml { base64, .. } => old(base64).into_bytes(),
        Dialect::RestOfCpp => http("200 OK", &old(Alphabet::Standard)),
        Dialect::Rest => {
            let (code, message) = (reason.name(), escaped(message));
            let error = format!("<error><code>{code}</code><message>{message}</message></error>");
            http(reason.status(), &format!("{HEAD}<voms>{error}</voms>"))
        }
        Dialect::Soap => crate::members::fault(fault),
    }
}

fn item(number: u16, message: &str) -> String {
    format!("<item><number>{number}</number><message>{}</message></item>", escaped(message))
}

/// Renders a complete HTTP response. Debian's C++ client accepts only HTTP/1.1, although it sends HTTP/1.0, and does
/// not support chunked encoding.
pub(crate) fn http(status: &str, body: &str) -> Vec<u8> {
    format!(
        "HTTP/1.1 {status}\r\nContent-Type: text/xml; charset=utf-8\r\nContent-Length: {}\r\nCache-Control: no-store\r\n\
         Connection: close\r\n\r\n{body}",
        body.len()
    )
    .into_bytes()
}

#[cfg(test)]
mod reply_test;
