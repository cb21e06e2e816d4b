# Navigation and layout for signed-in users.
menu = Menü
menu-skip = Zum Inhalt springen
menu-home = Start
menu-account = Ihr Konto
menu-own-groups = Ihre Gruppen
menu-own-applications = Ihre Anwendungen
menu-overview = Übersicht
menu-requests = Anfragen
menu-users = Benutzer
menu-groups = Gruppen
menu-applications = Anwendungen
menu-access = Richtlinien
menu-history = Audit-Protokoll
menu-settings = Einstellungen
menu-search = Benutzer, Gruppen und Anwendungen finden
menu-search-submit = Suchen

outcome-undo = Rückgängig machen

question-back = Zurück

kept-title = Sie wurden abgemeldet
kept-text = Es wurde noch nichts gespeichert. Was Sie eingegeben haben, ist noch da. Melden Sie sich zuerst an und kehren Sie dann zu diesem Tab zurück.
kept-too-long = Es wurde nichts gespeichert, und Ihre Eingabe war zu lang, um sie aufzubewahren. Bitte melden Sie sich an und geben Sie sie erneut ein.
kept-login = In einem neuen Tab anmelden
kept-on = Zurück zum Formular

paging-places = { $first }–{ $last } von { $total }
paging-pages = Seiten dieser Liste
paging-before = Zurück
paging-next = Weiter
paging-rows = { $count } Zeilen
paging-csv = Als CSV herunterladen

# Thousands separator.
number-separator = .

field-more = Weitere Einstellungen
field-clash = Jemand anders hat hier inzwischen „{ $theirs }“ geschrieben. Speichern Sie noch einmal, um es zu ersetzen.
menu-administration = Verwaltung
menu-profile = Profil
menu-security = Sicherheit
menu-tokens = Tokens
menu-certificates = Zertifikate
menu-aup = Nutzungsrichtlinie
menu-identity-sources = Identitätsquellen
menu-voms = VOMS
menu-webhooks = Webhooks
menu-reports = Berichte
menu-cluster = Cluster
menu-heading-account = Konto
menu-heading-directory = Verzeichnis
menu-heading-access = Zugriff
menu-heading-operations = Betrieb
menu-pending = offen
outcome-dismiss = Schließen
menu-failing = gestört
