//! Generates the configuration files that describe a VO to user machines and sites.

use crate::X500Name;

/// Formats the line of a `vomses` file that tells clients where the VO's server is. `host` must be reachable by clients
/// and may differ from the host in the attribute certificates.
#[must_use]
pub fn format_vomses_line(vo: &str, host: &str, port: u16, signer: &X500Name) -> String {
    format!("\"{vo}\" \"{host}\" \"{port}\" \"{}\" \"{vo}\"\n", signer.to_legacy_openssl())
}

/// Formats a `.lsc` file, which lists the signer of a VO. Sites install it as `vomsdir/VO/HOST.lsc`, where `HOST` is
/// the host in the URI of the attribute certificates.
#[must_use]
pub fn format_lsc(subject: &X500Name, issuer: &X500Name) -> String {
    format!("{}\n{}\n", subject.to_openssl(), issuer.to_openssl())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_have_the_format_that_sites_use() {
        let parse_name = |text| X500Name::parse(text).unwrap();
        let subject = parse_name("/C=IT/O=Lab/CN=voms.lab.example");
        let issuer = parse_name("/C=IT/O=Lab/CN=Lab CA");
        assert_eq!(format_lsc(&subject, &issuer), "/C=IT/O=Lab/CN=voms.lab.example\n/C=IT/O=Lab/CN=Lab CA\n");
        assert_eq!(
            format_vomses_line("lab", "node-2.lab.example", 15000, &subject),
            "\"lab\" \"node-2.lab.example\" \"15000\" \"/C=IT/O=Lab/CN=voms.lab.example\" \"lab\"\n"
        );
    }
}
