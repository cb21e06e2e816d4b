//! Parsing of listen addresses in the configuration.

use std::borrow::Cow;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};

use serde::{Deserialize, Deserializer, de};

/// An IP address with its port.
struct ListenAddress(SocketAddr);

impl<'de> Deserialize<'de> for ListenAddress {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse(&Cow::<str>::deserialize(deserializer)?).map(Self).map_err(de::Error::custom)
    }
}

/// Deserializes a key that holds one address.
pub(super) fn deserialize_one<'de, D: Deserializer<'de>>(deserializer: D) -> Result<SocketAddr, D::Error> {
    ListenAddress::deserialize(deserializer).map(|ListenAddress(address)| address)
}

/// Deserializes a key that holds an optional address.
pub(super) fn deserialize_optional<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<SocketAddr>, D::Error> {
    deserialize_one(deserializer).map(Some)
}

/// Deserializes a key that holds a list of addresses.
pub(super) fn deserialize_list<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<SocketAddr>, D::Error> {
    Ok(Vec::<ListenAddress>::deserialize(deserializer)?.into_iter().map(|ListenAddress(address)| address).collect())
}

fn parse(text: &str) -> Result<SocketAddr, String> {
    let text = text.trim();
    text.parse().map_err(|_| format!("`{text}` is not an address:port{}", suggest_fix(text)))
}

/// Returns a hint at the intended address, to be appended to the error message.
fn suggest_fix(text: &str) -> String {
    if let Ok(address) = text.trim_matches(['[', ']']).parse::<IpAddr>() {
        return format!("; add the port, as in {}", SocketAddr::new(address, 8443));
    }
    let Some((host, port)) = text.rsplit_once(':') else { return ", such as 127.0.0.1:8443".to_owned() };
    let Ok(port) = port.parse::<u16>() else { return ", such as 127.0.0.1:8443".to_owned() };
    match host {
        "" | "*" | "::" => format!("; for all addresses write [::]:{port}"),
        "localhost" => format!("; write 127.0.0.1:{port}"),
        host => match host.parse::<Ipv6Addr>() {
            Ok(address) => format!("; enclose an IPv6 address in brackets: [{address}]:{port}"),
            Err(_) => "; host names are not resolved: use an IP address of this machine".to_owned(),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn invalid_address_error_suggests_a_valid_one() {
        assert_eq!(parse(" [::]:8443\n"), Ok("[::]:8443".parse().unwrap()));
        for (text, advice) in [
            (":::8443", "; for all addresses write [::]:8443"),
            (":8443", "; for all addresses write [::]:8443"),
            ("*:7443", "; for all addresses write [::]:7443"),
            ("localhost:8443", "; write 127.0.0.1:8443"),
            ("iam.example.org:8443", "; host names are not resolved: use an IP address of this machine"),
            ("127.9.1.1", "; add the port, as in 127.9.1.1:8443"),
            ("[2001:db8::1]", "; add the port, as in [2001:db8::1]:8443"),
            ("2001:db8::1:8443", "; add the port, as in [2001:db8::1:8443]:8443"),
            ("2001:db8:1:2:3:4:5:6:8443", "; enclose an IPv6 address in brackets: [2001:db8:1:2:3:4:5:6]:8443"),
            ("127.0.0.1:99999", ", such as 127.0.0.1:8443"),
            ("8443", ", such as 127.0.0.1:8443"),
            ("", ", such as 127.0.0.1:8443"),
        ] {
            assert_eq!(parse(text), Err(format!("`{text}` is not an address:port{advice}")));
        }
    }
}
