# The rules of use: people read and sign them.
rules-title = Charte d’utilisation
rules-since = En vigueur depuis le { $day }.
rules-there = Vous trouverez la charte à l’adresse { $address }
rules-signer = Vous signez avec le compte { $user }.
rules-submit = J’ai lu la charte et je la signe
rules-sign-in = Se connecter pour la signer
rules-changed = La charte a été modifiée pendant votre lecture. Merci de la relire.
rules-due-now = Merci de lire et de signer la charte. Vous pourrez ensuite continuer.
rules-due-by = Merci de signer au plus tard le { $day }. En attendant, rien ne change.
rules-signed = Vous avez signé le { $day }.
rules-signed-until = Votre signature est valable jusqu’au { $day }. Vous pouvez la renouveler à tout moment.
rules-not-needed = Le compte d’un programme n’a pas besoin de signature.
account-rules = Charte d’utilisation
account-rules-read = Lire la charte
account-done-rules = Vous avez signé la charte d’utilisation.
