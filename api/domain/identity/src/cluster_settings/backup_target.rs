//! Parses the backup target: a directory or an S3 bucket. The target is stored, kept in the settings history and shown
//! to every operator. A target that contains a secret is therefore rejected, and no error echoes the input.

use url::Url;

use crate::text;

/// Maximum length of a target in bytes. S3 allows names of 1,024 bytes, and the names of the backups under the target
/// need part of that.
pub(super) const MAX_TARGET_LEN: usize = 512;

const EXPECTED_TARGET: &str = "the full path of a directory, such as /srv/backup, or s3://bucket/prefix";
const EXPECTED_NO_CREDENTIALS: &str =
    "free of credentials: put them in a file on every node and specify that file in backup.credentials_file";
const EXPECTED_PATH: &str = "a full path, such as /srv/backup, without .. and at most 512 bytes long";
const EXPECTED_MOUNTED_DIR: &str = "a directory that is mounted on every node, not the URL of a network share";
const EXPECTED_BUCKET: &str = "s3://bucket/prefix, using only letters, digits, dots, hyphens and underscores";

/// Returns the target in canonical form, or a description of the expected form.
pub(super) fn parse(input: &str) -> Result<String, &'static str> {
    let input = text::trim(input);
    // `user:password@host` may come without a scheme, and a query may hold keys.
    if input.contains(':') && input.contains('@') || input.contains("://") && input.contains(['?', '#']) {
        return Err(EXPECTED_NO_CREDENTIALS);
    }
    match input.split_once("://") {
        None if input.starts_with("//") => Err(EXPECTED_MOUNTED_DIR),
        None if input.starts_with('/') => parse_path(input),
        Some((scheme, rest)) if scheme.eq_ignore_ascii_case("s3") => parse_bucket(rest),
        Some((scheme, _)) if scheme.eq_ignore_ascii_case("file") => {
            let dir = Url::parse(input).ok().and_then(|url| url.to_file_path().ok());
            parse_path(dir.as_ref().and_then(|dir| dir.to_str()).ok_or(EXPECTED_TARGET)?)
        }
        _ => Err(EXPECTED_TARGET),
    }
}

/// Normalises an absolute path by removing repeated slashes, a trailing slash and `.` segments.
pub(super) fn parse_path(input: &str) -> Result<String, &'static str> {
    let input = text::trim(input);
    let parts: Vec<&str> = input.split('/').filter(|part| !matches!(*part, "" | ".")).collect();
    let is_valid = text::validate(input, 1, MAX_TARGET_LEN).is_ok() && input.len() <= MAX_TARGET_LEN;
    if !input.starts_with('/') || parts.is_empty() || parts.contains(&"..") || !is_valid {
        return Err(EXPECTED_PATH);
    }
    Ok(format!("/{}", parts.join("/")))
}

fn parse_bucket(rest: &str) -> Result<String, &'static str> {
    let parts: Vec<&str> = rest.split('/').filter(|part| !part.is_empty()).collect();
    let is_plain = |part: &&str| {
        !matches!(*part, "." | "..") && part.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_'))
    };
    // Amazon's limits on the length of a bucket name. The server validates the rest, because other providers allow
    // capitals.
    let has_bucket = !rest.starts_with('/') && parts.first().is_some_and(|name| (3..=63).contains(&name.len()));
    if !has_bucket || !parts.iter().all(is_plain) || rest.len() > MAX_TARGET_LEN {
        return Err(EXPECTED_BUCKET);
    }
    Ok(format!("s3://{}", parts.join("/")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equivalent_targets_have_one_canonical_form() {
        for (input, expected) in [
            ("/srv/backup", "/srv/backup"),
            (" /srv//backup/./woad/ \n", "/srv/backup/woad"),
            ("file:///srv/a%20b/", "/srv/a b"),
            ("FILE:///srv/backup", "/srv/backup"),
            ("/srv/Zoë@site", "/srv/Zoë@site"),
            ("s3://bucket", "s3://bucket"),
            ("S3://Bucket//woad/main/", "s3://Bucket/woad/main"),
        ] {
            assert_eq!(parse(input).as_deref(), Ok(expected), "{input}");
            assert_eq!(parse(expected).as_deref(), Ok(expected));
        }
    }

    #[test]
    fn invalid_targets_are_rejected_with_the_reason() {
        let long = format!("/{}", "a".repeat(MAX_TARGET_LEN));
        let long_bucket = format!("s3://bucket/{}", "a".repeat(MAX_TARGET_LEN));
        for (input, reason) in [
            ("", EXPECTED_TARGET),
            ("backup", EXPECTED_TARGET),
            ("./backup", EXPECTED_TARGET),
            ("~/backup", EXPECTED_TARGET),
            ("https://s3.example.org/bucket", EXPECTED_TARGET),
            ("nas:/export/woad", EXPECTED_TARGET),
            ("file://nas/export", EXPECTED_TARGET),
            ("/", EXPECTED_PATH),
            ("/srv/../etc", EXPECTED_PATH),
            ("/srv/a\0b", EXPECTED_PATH),
            ("/srv/a\nb", EXPECTED_PATH),
            (&long, EXPECTED_PATH),
            ("//nas/share", EXPECTED_MOUNTED_DIR),
            ("s3://", EXPECTED_BUCKET),
            ("s3:///prefix", EXPECTED_BUCKET),
            ("s3://ab/prefix", EXPECTED_BUCKET),
            ("s3://bucket/../other", EXPECTED_BUCKET),
            ("s3://bucket/a b", EXPECTED_BUCKET),
            ("s3://AKIA%3As3cret%40bucket/a", EXPECTED_BUCKET),
            (&long_bucket, EXPECTED_BUCKET),
            ("s3://AKIA:s3cret@bucket/woad", EXPECTED_NO_CREDENTIALS),
            ("s3://AKIA:s3/cr/et@bucket/woad", EXPECTED_NO_CREDENTIALS),
            ("s3://AKIA@bucket/woad", EXPECTED_NO_CREDENTIALS),
            ("s3://bucket/woad?secret_access_key=s3cret", EXPECTED_NO_CREDENTIALS),
            ("s3://bucket/woad#s3cret", EXPECTED_NO_CREDENTIALS),
            ("https://me:s3cret@minio.example.org/bucket", EXPECTED_NO_CREDENTIALS),
            ("me:s3cret@nas:/export", EXPECTED_NO_CREDENTIALS),
            ("//me:s3cret@nas/share", EXPECTED_NO_CREDENTIALS),
        ] {
            assert_eq!(parse(input), Err(reason), "{input}");
        }
    }
}
