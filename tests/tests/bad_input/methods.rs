use anyhow::Result;
use http::Method;

use crate::fixture::Fixture;

pub(crate) async fn wrong_methods_return_405_with_the_allowed_methods(fixture: &mut Fixture) -> Result<()> {
    let https = fixture.target().https.clone();
    let brew = Method::from_bytes(b"BREW")?;
    let table = [
        ("/token", "POST", vec![Method::GET, Method::PUT, Method::DELETE, Method::TRACE, brew.clone()]),
        ("/introspect", "POST", vec![Method::GET, Method::PATCH, Method::TRACE, brew.clone()]),
        ("/revoke", "POST", vec![Method::GET, Method::PUT, Method::TRACE]),
        ("/jwk", "GET", vec![Method::POST, Method::PUT, Method::DELETE, Method::TRACE, brew]),
        ("/.well-known/openid-configuration", "GET", vec![Method::POST, Method::TRACE]),
    ];
    for (path, allowed, methods) in table {
        for method in methods {
            let name = format!("{method} {path}");
            let response = https.send(https.request(method, path)).await?;
            fixture.check_response(&name, &response, 405, "");
            fixture.check(
                &name,
                response.header("allow").contains(allowed),
                &format!("Allow: {}", response.header("allow")),
            );
        }
    }
    let overridden = https.request(Method::GET, "/token").header("x-http-method-override", "POST");
    let response = https.send(overridden).await?;
    fixture.check_response("X-HTTP-Method-Override", &response, 405, "");
    let admin = fixture.target().admin.clone();
    for (method, path, allowed) in [
        ("PUT", "/v1/realms", "POST"),
        ("TRACE", "/v1/realms", "GET"),
        ("GET", "/v1/cluster/init", "POST"),
        ("DELETE", "/v1/cluster", "GET"),
        ("POST", "/v1/realms/main/clients/caller", "PATCH"),
    ] {
        let response = admin.send(method, path, "", bytes::Bytes::new()).await?;
        let name = format!("administration: {method} {path}");
        fixture.check_response(&name, &response, 405, "");
        fixture.check(
            &name,
            response.header("allow").contains(allowed),
            &format!("Allow: {}", response.header("allow")),
        );
    }
    Ok(())
}
