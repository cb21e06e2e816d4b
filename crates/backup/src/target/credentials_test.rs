use std::fs::{self, Permissions};

use super::*;

fn read_credentials(text: impl AsRef<[u8]>, mode: u32) -> Result<S3Settings, CredentialsError> {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("s3.keys");
    fs::write(&path, text).unwrap();
    fs::set_permissions(&path, Permissions::from_mode(mode)).unwrap();
    CredentialsFile::new(path).read()
}

fn error_message(result: Result<S3Settings, CredentialsError>) -> String {
    result.err().unwrap().to_string()
}

#[test]
fn common_file_formats_are_parsed() {
    for text in [
        "access_key_id=AK\nsecret_access_key=s3cret",
        "\u{feff}[default]\r\naws_access_key_id = AK\r\naws_secret_access_key = s3cret\r\n",
        "# of the bucket\n\nexport AWS_ACCESS_KEY_ID=\"AK\"\nexport AWS_SECRET_ACCESS_KEY='s3cret'\nregion=\n",
        "[a]\nAccess-Key-Id=AK\nSECRET_KEY=s3cret\n[b]\naccess_key=AK\n",
    ] {
        let settings = read_credentials(text, 0o600).unwrap_or_else(|error| panic!("{text}: {error}"));
        assert_eq!((settings.access_key_id.as_str(), settings.secret_access_key.as_str()), ("AK", "s3cret"));
        assert!(settings.region.is_none());
    }
    let full_config =
        "access_key=a\nsecret_key=b\nendpoint_url=HTTPS://minio:9000/\npath_style=No\nca_file=/etc/my ca.pem\n";
    let settings = read_credentials(full_config, 0o400).unwrap();
    assert_eq!(settings.endpoint.unwrap().as_str(), "https://minio:9000/");
    assert_eq!((settings.path_style, settings.ca_file), (Some(false), Some("/etc/my ca.pem".into())));
}

#[test]
fn errors_describe_the_problem_without_the_value() {
    let keys = "access_key_id=a\nsecret_access_key=s3cret\n";
    for (text, part) in [
        ("", "access_key_id is missing"),
        ("access_key_id=a", "secret_access_key is missing"),
        ("s3cret", "line 1 is not `key = value`"),
        ("s3cret=a", "line 1 has an unknown key"),
        ("access_key_id=a\nsecret_access_key=s3cret # mine", "line 2: secret_access_key contains a space"),
        (&format!("{keys}[b]\nsecret_access_key=s3cret2"), "line 4 has a second secret_access_key"),
        (&format!("{keys}endpoint=minio:9000"), "https://HOST:PORT"),
        (&format!("{keys}endpoint=https://a:s3cret@minio"), "contains a user name"),
        (&format!("{keys}path_style=s3cret"), "neither true nor false"),
    ] {
        let error = error_message(read_credentials(text, 0o600));
        assert!(error.contains(part) && error.contains("s3.keys") && !error.contains("s3cret"), "{error}");
    }
    assert!(error_message(read_credentials([0xff, 0xfe, b'a', 0], 0o600)).contains("UTF-8"));
    assert!(error_message(CredentialsFile::new("/").read()).contains("not a regular file"));
}

#[test]
fn file_accessible_to_others_is_rejected() {
    for mode in [0o644, 0o640, 0o604, 0o620] {
        let error = error_message(read_credentials("access_key_id=a\nsecret_access_key=s3cret", mode));
        assert!(error.contains(&format!("{mode:04o}")) && error.contains("chmod 600"), "{error}");
    }
}

#[test]
fn aws_environment_variables_are_read() {
    let settings_from = |pairs: &[(&str, &str)]| {
        let find = |name: &str| pairs.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).to_owned());
        S3Settings::from_variables(find)
    };
    let keys = [
        ("AWS_ACCESS_KEY_ID", "a"),
        ("AWS_SECRET_ACCESS_KEY", "b\n"),
        ("AWS_DEFAULT_REGION", "x"),
        ("AWS_REGION", "y"),
    ];
    let settings = settings_from(&keys).unwrap();
    assert_eq!((settings.secret_access_key.as_str(), settings.region.as_deref()), ("b", Some("y")));
    assert!(matches!(settings_from(&[("AWS_REGION", "x")]), Err(CredentialsError::Missing)));
    assert!(error_message(settings_from(&keys[1..])).contains("access_key_id is missing"));
}
