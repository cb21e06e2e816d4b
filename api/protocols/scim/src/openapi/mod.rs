//! `/openapi.json`: built from the route descriptions in this module and from the served schemas. It is the same for
//! every realm.

mod components;
mod operations;

use axum::response::{IntoResponse, Response};
use http::header::CONTENT_TYPE;
use serde_json::{Value, json};
use woad_http::Services;

use crate::discovery::DiscoveryCall;

/// Serves `/openapi.json`.
pub(crate) async fn handle(_: Services, _: DiscoveryCall) -> Response {
    ([(CONTENT_TYPE, "application/json")], build_document().to_string()).into_response()
}

/// Builds the OpenAPI document.
fn build_document() -> Value {
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Woad SCIM 2.0",
            "version": "2.0",
            "description": "The users and groups of a realm (RFC 7643, RFC 7644, RFC 9865). `/Bulk` is not supported.",
        },
        "servers": [{ "url": "/" }],
        "paths": operations::paths(),
        "components": components::build(),
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::path::Path;

    use super::*;

    /// `WOAD_GOLDEN=write` rewrites the golden file. Any difference is an API change.
    #[test]
    fn document_matches_golden_file() {
        let actual = format!("{}\n", serde_json::to_string_pretty(&build_document()).unwrap());
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("golden/openapi.json");
        if std::env::var_os("WOAD_GOLDEN").is_some_and(|value| value == "write") {
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(&path, &actual).unwrap();
        }
        assert_eq!(actual, std::fs::read_to_string(&path).unwrap());
    }

    #[test]
    fn document_describes_exactly_the_served_routes() {
        let document = build_document();
        let mut described = BTreeSet::new();
        for (path, methods) in document["paths"].as_object().unwrap() {
            for method in methods.as_object().unwrap().keys() {
                described.insert((method.to_uppercase(), path.clone()));
            }
        }
        let routes = crate::routes();
        let declared = routes.declared().map(|(method, path, _)| (method.to_string(), path.to_owned()));
        assert_eq!(described, declared.collect());
    }

    #[test]
    fn every_reference_resolves() {
        fn collect_references(value: &Value, out: &mut Vec<String>) {
            match value {
                Value::Object(fields) => {
                    for (name, value) in fields {
                        match value {
                            Value::String(reference) if name == "$ref" => out.push(reference.clone()),
                            _ => collect_references(value, out),
                        }
                    }
                }
                Value::Array(values) => values.iter().for_each(|value| collect_references(value, out)),
                _ => {}
            }
        }
        let document = build_document();
        let mut references = Vec::new();
        collect_references(&document, &mut references);
        assert!(!references.is_empty());
        for reference in references {
            assert!(document.pointer(reference.trim_start_matches('#')).is_some(), "{reference}");
        }
    }
}
