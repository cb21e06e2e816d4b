use anyhow::Result;
use http::Method;
use http::header::{CONTENT_ENCODING, CONTENT_TYPE};

use crate::fixture::Fixture;

const FORM_MEDIA_TYPE: &str = "application/x-www-form-urlencoded";

pub(crate) async fn compressed_bodies_and_wrong_content_types_are_rejected_unread(fixture: &mut Fixture) -> Result<()> {
    let https = fixture.target().https.clone();
    let client = fixture.client.clone();
    let token = https.obtain_token(&client).await?;
    let form = format!("grant_type=client_credentials&token={token}");
    let types = [
        "",
        "application/json",
        "text/plain",
        "multipart/form-data; boundary=x",
        "application/x-www-form-urlencoded; charset=utf-16",
    ];
    for (path, status) in [("/token", 400), ("/introspect", 415), ("/revoke", 415)] {
        for content_type in types {
            let mut request = https.request(Method::POST, path).basic_auth(&client.id, Some(&client.secret));
            if !content_type.is_empty() {
                request = request.header(CONTENT_TYPE, content_type);
            }
            let response = https.send(request.body(form.clone())).await?;
            fixture.check_response(&format!("{path} as {content_type:?}"), &response, status, "invalid_request");
        }
        for encoding in ["gzip", "br", "deflate", "identity, gzip"] {
            let request = https.request(Method::POST, path).basic_auth(&client.id, Some(&client.secret));
            let request = request.header(CONTENT_TYPE, FORM_MEDIA_TYPE).header(CONTENT_ENCODING, encoding);
            let response = https.send(request.body(form.clone())).await?;
            fixture.check_response(&format!("{path} in {encoding}"), &response, 415, "");
        }
    }
    let admin = fixture.target().admin.clone();
    for content_type in ["", FORM_MEDIA_TYPE, "text/json", "application/json; charset=utf-16"] {
        let response = admin.send("POST", "/v1/realms", content_type, "{}".into()).await?;
        fixture.check_response(&format!("administration as {content_type:?}"), &response, 415, "");
    }
    Ok(())
}

pub(crate) async fn client_that_is_still_sending_receives_the_error_response(fixture: &mut Fixture) -> Result<()> {
    let host = fixture.host();
    for (length, chunks) in [(64, 1), (20_000, 4), (1 << 20, 16)] {
        let mut connection = fixture.connect().await?;
        let name = format!("an unexpected body of {length} bytes");
        // The request is sent twice on one connection, which must remain usable.
        for _ in 0..2 {
            let head = format!(
                "POST /scim/v2/Users HTTP/1.1\r\nhost: {host}\r\ncontent-type: application/scim+json\r\ncontent-length: {length}\r\n\r\n"
            );
            connection.send(head.as_bytes()).await?;
            for _ in 0..chunks {
                connection.send(&vec![b' '; length / chunks]).await?;
                tokio::task::yield_now().await;
            }
            let response = connection.read_response().await?;
            fixture.check(&name, response.status == 401, &format!("{} {}", response.status, response.body));
        }
    }
    Ok(())
}

/// Sends what Apache `HttpClient` 4.5.14 sends by default for `RequestBuilder.post(…).addParameter(…)`, apart from the
/// host, client and length.
pub(crate) async fn java_clients_get_a_token(fixture: &mut Fixture) -> Result<()> {
    let host = fixture.host();
    let client = fixture.client.clone();
    let form = format!("grant_type=client_credentials&client_id={}&client_secret={}", client.id, client.secret);
    let request = format!(
        "POST /token HTTP/1.1\r\nContent-Length: {}\r\n\
         Content-Type: application/x-www-form-urlencoded; charset=ISO-8859-1\r\nHost: {host}\r\n\
         Connection: Keep-Alive\r\nUser-Agent: Apache-HttpClient/4.5.14 (Java/17.0.15)\r\n\
         Accept-Encoding: gzip,deflate\r\n\r\n{form}",
        form.len()
    );
    let mut connection = fixture.connect().await?;
    connection.send(request.as_bytes()).await?;
    let response = connection.read_response().await?;
    let is_issued = response.status == 200 && response.body.contains("access_token");
    fixture.check("Apache HttpClient", is_issued, &format!("{} {}", response.status, response.body));
    Ok(())
}
