use anyhow::Result;
use serde_json::Value;

use crate::fixture::Fixture;

pub(crate) async fn no_spelling_of_a_scope_exceeds_the_allowed_scopes(fixture: &mut Fixture) -> Result<()> {
    // The client may request `storage.modify:/data`, `storage.read:/` and `wlcg`.
    let many_scopes = vec!["storage.read:/a"; 10_000].join(" ");
    let long = "a".repeat(2_049);
    let longest = "a".repeat(60 * 1024);
    let distinct = (0..600).map(|number| format!("storage.read:/{number}")).collect::<Vec<_>>().join(" ");
    let table = [
        "storage.modify:/",
        "storage.modify:/database",
        "storage.modify:/data/../x",
        "storage.modify:/data/./x",
        "storage.modify:/data//x",
        "storage.modify://data",
        "storage.modify:/data/%2e%2e/x",
        "storage.modify:/data%2f..",
        "storage.modify:/DATA",
        "storage.modify:data",
        "storage.modify:",
        "storage.modify",
        "STORAGE.modify:/data",
        "storage.read:/a\u{301}",
        "storage.read:/\u{e1}",
        "storage.read:/a\\b",
        "wlcg\"",
        "wl\\cg",
        "unknown",
        "iam:admin.write",
        "storage.create:/",
        "openid storage.modify:/other",
        "scim:write",
        long.as_str(),
        longest.as_str(),
        distinct.as_str(),
    ];
    for scope in table {
        let response = fixture.target().https.request_token(&fixture.client, scope).await?;
        let name: String = scope.chars().take(40).collect();
        fixture.check_response(&name, &response, 400, "invalid_scope");
    }
    let response = fixture.target().https.request_token(&fixture.client, "wlcg\tstorage.read:/").await?;
    fixture.check("tab", response.status == 400, &format!("{} {}", response.status, response.body));
    let response = fixture.target().https.request_token(&fixture.client, &many_scopes).await?;
    fixture.check(
        "10 000 scopes",
        [400, 413].contains(&response.status),
        &format!("{} {}", response.status, response.body),
    );
    for scope in ["storage.modify:/data", "storage.modify:/data/x", "storage.read:/a/b", "wlcg storage.read:/x"] {
        let response = fixture.target().https.request_token(&fixture.client, scope).await?;
        let granted = response.json()?.get("scope").and_then(Value::as_str) == Some(scope);
        fixture.check(scope, response.status == 200 && granted, &format!("{} scope", response.status));
    }
    Ok(())
}
