use anyhow::Result;
use http::Method;
use http::header::{CONTENT_ENCODING, CONTENT_TYPE};

use crate::world::World;

const FORM: &str = "application/x-www-form-urlencoded";

pub(crate) async fn bodies_of_another_type_or_compressed_are_refused_unread(world: &mut World) -> Result<()> {
    let (https, client) = (world.target().https.clone(), world.client.clone());
    let token = https.token(&client).await?;
    let form = format!("grant_type=client_credentials&token={token}");
    let types = [
        "",
        "application/json",
        "text/plain",
        "multipart/form-data; boundary=x",
        "application/x-www-form-urlencoded; charset=utf-16",
    ];
    for (path, status) in [("/token", 400), ("/introspect", 415), ("/revoke", 415)] {
        for media in types {
            let mut request = https.request(Method::POST, path).basic_auth(&client.id, Some(&client.secret));
            if !media.is_empty() {
                request = request.header(CONTENT_TYPE, media);
            }
            let answer = https.send(request.body(form.clone())).await?;
            world.answered(&format!("{path} as {media:?}"), &answer, status, "invalid_request");
        }
        for encoding in ["gzip", "br", "deflate", "identity, gzip"] {
            let request = https.request(Method::POST, path).basic_auth(&client.id, Some(&client.secret));
            let request = request.header(CONTENT_TYPE, FORM).header(CONTENT_ENCODING, encoding);
            let answer = https.send(request.body(form.clone())).await?;
            world.answered(&format!("{path} in {encoding}"), &answer, 415, "");
        }
    }
    let admin = world.target().admin.clone();
    for media in ["", FORM, "text/json", "application/json; charset=utf-16"] {
        let answer = admin.send("POST", "/v1/realms", media, "{}".into()).await?;
        world.answered(&format!("administration as {media:?}"), &answer, 415, "");
    }
    Ok(())
}

pub(crate) async fn who_still_sends_reads_why_it_is_refused(world: &mut World) -> Result<()> {
    let host = world.host();
    for (length, pieces) in [(64, 1), (20_000, 4), (1 << 20, 16)] {
        let mut raw = world.connect().await?;
        let name = format!("{length} bytes that nobody wants");
        // The request is sent twice on one connection, which must remain usable.
        for _ in 0..2 {
            let head = format!(
                "POST /scim/v2/Users HTTP/1.1\r\nhost: {host}\r\ncontent-type: application/scim+json\r\ncontent-length: {length}\r\n\r\n"
            );
            raw.send(head.as_bytes()).await?;
            for _ in 0..pieces {
                raw.send(&vec![b' '; length / pieces]).await?;
                tokio::task::yield_now().await;
            }
            let answer = raw.answer().await?;
            world.row(&name, answer.status == 401, &format!("{} {}", answer.status, answer.body));
        }
    }
    Ok(())
}

/// Sends what Apache `HttpClient` 4.5.14 sends by default for `RequestBuilder.post(…).addParameter(…)`, apart from the
/// host, client and length.
pub(crate) async fn java_programs_get_a_token(world: &mut World) -> Result<()> {
    let (host, client) = (world.host(), world.client.clone());
    let form = format!("grant_type=client_credentials&client_id={}&client_secret={}", client.id, client.secret);
    let request = format!(
        "POST /token HTTP/1.1\r\nContent-Length: {}\r\n\
         Content-Type: application/x-www-form-urlencoded; charset=ISO-8859-1\r\nHost: {host}\r\n\
         Connection: Keep-Alive\r\nUser-Agent: Apache-HttpClient/4.5.14 (Java/17.0.15)\r\n\
         Accept-Encoding: gzip,deflate\r\n\r\n{form}",
        form.len()
    );
    let mut raw = world.connect().await?;
    raw.send(request.as_bytes()).await?;
    let answer = raw.answer().await?;
    let given = answer.status == 200 && answer.body.contains("access_token");
    world.row("Apache HttpClient", given, &format!("{} {}", answer.status, answer.body));
    Ok(())
}
