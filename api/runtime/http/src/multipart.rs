//! Parses `multipart/form-data`, as used for file uploads and by browser scripts.

use std::convert::Infallible;

use bytes::Bytes;
use http::HeaderMap;
use http::header::CONTENT_TYPE;
use multer::Multipart;

use crate::form::{Form, FormError};
use crate::limits::{MAX_PARAMETER_NAME, MAX_PARAMETERS};

/// A field of a multipart form.
struct FormPart {
    name: String,
    is_file: bool,
    value: Bytes,
}

impl FormPart {
    fn into_text(self) -> Result<(String, String), FormError> {
        Ok((self.name, String::from_utf8(self.value.into()).map_err(|_| FormError::NotUtf8)?))
    }
}

/// Parses the fields of a multipart form, in order. A file is treated as a text field.
///
/// # Errors
/// See [`FormError`].
pub async fn parse_pairs(headers: &HeaderMap, body: Bytes) -> Result<Vec<(String, String)>, FormError> {
    parse_parts(headers, body).await?.into_iter().map(FormPart::into_text).collect()
}

/// Parses a multipart form into its text fields and its files, each file with its field name.
pub(crate) async fn parse_with_files(
    headers: &HeaderMap,
    body: Bytes,
) -> Result<(Form, Vec<(String, Bytes)>), FormError> {
    let (files, texts): (Vec<FormPart>, Vec<FormPart>) =
        parse_parts(headers, body).await?.into_iter().partition(|part| part.is_file);
    let texts = texts.into_iter().map(FormPart::into_text).collect::<Result<_, _>>()?;
    Ok((Form::from_pairs(texts)?, files.into_iter().map(|file| (file.name, file.value)).collect()))
}

async fn parse_parts(headers: &HeaderMap, body: Bytes) -> Result<Vec<FormPart>, FormError> {
    let media = headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let boundary = multer::parse_boundary(media).map_err(|_| FormError::InvalidMultipart)?;
    let stream = futures::stream::iter([Ok::<_, Infallible>(body)]);
    let mut parts = Multipart::new(stream, boundary);
    let mut form_parts = Vec::new();
    while let Some(part) = parts.next_field().await.map_err(|_| FormError::InvalidMultipart)? {
        let name = part.name().ok_or(FormError::InvalidMultipart)?.to_owned();
        if form_parts.len() == MAX_PARAMETERS || name.len() > MAX_PARAMETER_NAME {
            return Err(FormError::LimitExceeded);
        }
        let is_file = part.file_name().is_some();
        let value = part.bytes().await.map_err(|_| FormError::InvalidMultipart)?;
        form_parts.push(FormPart { name, is_file, value });
    }
    Ok(form_parts)
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    async fn parse(media: &'static str, body: &str) -> Result<Vec<(String, String)>, FormError> {
        let headers = HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static(media))]);
        parse_pairs(&headers, Bytes::from(body.to_owned())).await
    }

    const MEDIA: &str = "multipart/form-data; boundary=\"x y\"";

    #[tokio::test]
    async fn fields_are_read_in_their_order() {
        let form_part = |name: &str, value: &str| {
            format!("--x y\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
        };
        let body = format!("{}{}--x y--\r\n", form_part("a", "1 & 2\r\n\u{e9}"), form_part("b", ""));
        let expected = [("a", "1 & 2\r\n\u{e9}"), ("b", "")].map(|(name, value)| (name.to_owned(), value.to_owned()));
        assert_eq!(parse(MEDIA, &body).await, Ok(expected.to_vec()));
        let crowd: String = (0..=MAX_PARAMETERS).map(|n| form_part(&n.to_string(), "")).collect();
        assert_eq!(parse(MEDIA, &format!("{crowd}--x y--\r\n")).await, Err(FormError::LimitExceeded));
    }

    #[tokio::test]
    async fn files_are_separated_and_text_fields_are_validated() {
        let headers = HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static(MEDIA))]);
        let build_body = |text: &str| {
            let file = "Content-Disposition: form-data; name=\"logo\"; filename=\"a.png\"\r\nContent-Type: image/png";
            let body =
                format!("--x y\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n{text}\r\n--x y\r\n{file}\r\n\r\n");
            let mut body = body.into_bytes();
            body.extend_from_slice(b"\x89PNG\r\n--x y--\r\n");
            Bytes::from(body)
        };
        let (form, files) = parse_with_files(&headers, build_body("1")).await.unwrap();
        assert_eq!((form.get("a"), files), (Some("1"), vec![("logo".to_owned(), Bytes::from_static(b"\x89PNG"))]));
        assert_eq!(parse_with_files(&headers, build_body("\u{1b}")).await.err(), Some(FormError::ControlCharacter));
    }

    #[tokio::test]
    async fn truncated_body_or_missing_boundary_is_rejected() {
        for (media, body) in [
            (MEDIA, ""),
            (MEDIA, "a=b"),
            (MEDIA, "--x y\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n1"),
            (MEDIA, "--x y\r\nContent-Disposition: form-data\r\n\r\n1\r\n--x y--\r\n"),
            ("multipart/form-data", "--x y--"),
        ] {
            assert_eq!(parse(media, body).await, Err(FormError::InvalidMultipart), "{media} {body}");
        }
    }
}
