//! INDIGO IAM's user filter: a single comparison in the query parameter `filters`. It is converted to a standard SCIM
//! filter.

use woad_http::IamError;
use woad_scim_resources::filter::{self, FilterExpr};

/// INDIGO IAM's attribute names, each with its standard equivalent.
const ATTRIBUTES: [(&str, &str); 5] = [
    ("username", "userName"),
    ("givenname", "name.givenName"),
    ("familyname", "name.familyName"),
    ("emails", "emails.value"),
    ("active", "active"),
];

/// Parses a filter such as `userName eq mira`.
///
/// # Errors
/// When the text is not a valid filter.
pub(super) fn parse(text: &str) -> Result<FilterExpr, IamError> {
    let invalid = || IamError::bad_request(format!("the filter \"{text}\" does not fulfill the filtering convention"));
    let mut words = text.trim().splitn(2, char::is_whitespace);
    let name = words.next().unwrap_or_default();
    let rest = words.next().unwrap_or_default().trim_start();
    let (operator, value) = rest.split_once(char::is_whitespace).ok_or_else(invalid)?;
    let value = value.trim();
    let quoted = value.strip_prefix('"').and_then(|value| value.strip_suffix('"'));
    let value = match quoted {
        Some(value) if !value.contains('"') => value,
        None if !value.is_empty() && !value.contains(char::is_whitespace) => value,
        _ => return Err(invalid()),
    };
    let entry = ATTRIBUTES.iter().find(|(entry, _)| entry.eq_ignore_ascii_case(name));
    let (_, attribute) = entry.ok_or_else(invalid)?;
    let operator = operator.to_ascii_lowercase();
    let is_active = *attribute == "active";
    match operator.as_str() {
        "co" if is_active => {
            let message = "the operator \"co\" can not be used with the given filtering attribute";
            return Err(IamError::bad_request(message));
        }
        "eq" | "co" => {}
        _ => return Err(invalid()),
    }
    let value = if is_active {
        let value = value.to_ascii_lowercase();
        if value != "true" && value != "false" {
            return Err(IamError::bad_request(format!(
                "the value \"{value}\" does not fulfill the filtering convention"
            )));
        }
        value
    } else {
        serde_json::Value::from(value).to_string()
    };
    filter::parse(&format!("{attribute} {operator} {value}")).map_err(|_| invalid())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn single_comparison_is_parsed() {
        for (text, standard) in [
            ("userName eq mira", r#"userName eq "mira""#),
            ("USERNAME EQ \"mira nowak\"", r#"userName eq "mira nowak""#),
            ("  familyName   co  No\\wak ", r#"name.familyName co "No\\wak""#),
            ("emails co @lab.example", r#"emails.value co "@lab.example""#),
            ("active eq TRUE", "active eq true"),
        ] {
            assert_eq!(parse(text).unwrap(), filter::parse(standard).unwrap(), "{text}");
        }
        for bad in [
            "",
            "userName",
            "userName eq",
            "userName eq a b",
            "userName sw a",
            "password eq a",
            "active eq yes",
            "active co true",
            "userName eq \"a\" or userName eq \"b\"",
        ] {
            assert!(matches!(parse(bad), Err(IamError::Message(..))), "{bad}");
        }
    }
}
