//! Finds common mistakes in expressions that the engine would accept.

use crate::tokens::scope_policy::regex_cache;

/// Filters that are meant for one value. Given a list, they print it or leave it unchanged.
const SINGLE_VALUE_FILTERS: [&str; 10] =
    ["upper", "lower", "title", "capitalize", "trim", "replace", "string", "split", "default", "d"];

fn is_string(token: &str) -> bool {
    token.starts_with(['\'', '"'])
}

/// Rejects a list that is used as a string: `attributes.a != 'b'` would always be true.
pub(super) fn check_lists(tokens: &[&str]) -> Result<(), String> {
    for start in 0..tokens.len() {
        let (before, rest) = tokens.split_at(start);
        let (list, after) = rest.split_at(match rest {
            ["attributes", ".", _, ..] => 3,
            ["attributes", "[", _, "]", ..] => 4,
            ["groups" | "roles" | "realm_roles" | "scopes" | "amr", ..] => 1,
            _ => continue,
        });
        let is_used_as_string = match (before, after) {
            ([.., "."], _) | (_, ["[" | ".", ..]) => false,
            (_, ["|", filter, ..]) => SINGLE_VALUE_FILTERS.contains(filter),
            ([.., "~"], _) | (_, ["~", ..]) => true,
            ([.., other, "=" | "!", "="], _) | (_, ["=" | "!", "=", other, ..]) => is_string(other),
            _ => false,
        };
        if is_used_as_string {
            let list = list.concat();
            return Err(format!("{list} is a list: use `{list} | first` for its value, or test `'text' in {list}`"));
        }
    }
    Ok(())
}

/// Rejects an invalid regular expression for `matches`. `evaluate` returns the value of a string literal.
pub(super) fn check_patterns(tokens: &[&str], evaluate: impl Fn(&str) -> Option<String>) -> Result<(), String> {
    for window in tokens.windows(4) {
        if let ["matches", "(", literal, ")"] | ["'matches'" | "\"matches\"", ",", literal, ")"] = window
            && let Some(pattern) = evaluate(literal)
        {
            regex_cache::get_or_compile(&pattern)
                .map_err(|error| format!("the pattern {literal} is invalid: {error}"))?;
        }
    }
    Ok(())
}
