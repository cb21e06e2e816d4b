//! Generates the configuration files that describe a VO to user machines and sites.

use crate::Name;

/// Formats the line of a `vomses` file that tells clients where the VO's server is. `host` must be reachable by clients
/// and may differ from the host in the attribute certificates.
#[must_use]
pub fn vomses_line(vo: &str, host: &str, port: u16, signer: &Name) -> String {
    format!("\"{vo}\" \"{host}\" \"{port}\" \"{}\" \"{vo}\"\n", signer.slash_before_3())
}

/// Formats a `.lsc` file, which lists the signer of a VO. Sites install it as `vomsdir/VO/HOST.lsc`, where `HOST` is
/// the host in the URI of the attribute certificates.
#[must_use]
pub fn lsc(subject: &Name, issuer: &Name) -> String {
    format!("{}\n{}\n", subject.slash(), issuer.slash())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_as_sites_have_them() {
        let name = |text| Name::parse(text).unwrap();
        let (subject, issuer) = (name("/C=IT/O=Lab/CN=voms.lab.example"), name("/C=IT/O=Lab/CN=Lab CA"));
        assert_eq!(lsc(&subject, &issuer), "/C=IT/O=Lab/CN=voms.lab.example\n/C=IT/O=Lab/CN=Lab CA\n");
        assert_eq!(
            vomses_line("lab", "node-2.lab.example", 15000, &subject),
            "\"lab\" \"node-2.lab.example\" \"15000\" \"/C=IT/O=Lab/CN=voms.lab.example\" \"lab\"\n"
        );
    }
}
